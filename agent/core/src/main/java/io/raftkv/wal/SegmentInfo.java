package io.raftkv.wal;

import java.nio.file.Path;
import java.util.UUID;

/**
 * Describes one segment file.
 *
 * @param lastIndex {@code firstIndex - 1} if the segment is empty
 * @param sizeBytes the size on disk, including preallocated space
 */
public record SegmentInfo(
        Path file, long sequence, long firstIndex, long lastIndex, long sizeBytes, UUID clusterId, long epoch) {}
