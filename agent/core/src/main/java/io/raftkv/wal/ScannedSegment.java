package io.raftkv.wal;

import java.nio.file.Path;

/** A segment and the result of scanning it, as needed by recovery. */
record ScannedSegment(Path file, SegmentHeader header, long sizeBytes, SegmentScanResult result) {}
