package io.raftkv.wal;

import java.nio.file.Path;

/** One segment as recovery needs it. */
record ScannedSegment(Path file, SegmentHeader header, long sizeBytes, SegmentScanResult result) {}
