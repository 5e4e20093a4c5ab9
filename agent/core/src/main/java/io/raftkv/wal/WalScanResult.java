package io.raftkv.wal;

import java.nio.file.Path;
import java.util.List;

/** The full result: what the report leaves out is of use to recovery only. */
record WalScanResult(List<ScannedSegment> segments, List<Path> obsolete, WalReport report) {}
