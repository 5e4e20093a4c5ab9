package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** The time, size and kind of a verified backup. */
record ReportedBackup(Instant time, long sizeBytes, boolean full) {}
