package io.raftkv.wal;

import java.nio.file.Path;
import java.util.List;

/** A WAL scan's report, with the additional details that only recovery needs. */
record WalScanResult(List<ScannedSegment> segments, List<Path> obsolete, WalReport report) {}
