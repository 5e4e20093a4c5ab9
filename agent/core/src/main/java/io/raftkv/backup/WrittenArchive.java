package io.raftkv.backup;

import java.nio.file.Path;

/**
 * A complete file, forced to disk, but not yet read back.
 *
 * @param sha256 of the file
 */
public record WrittenArchive(Path archive, long sizeBytes, String sha256) {}
