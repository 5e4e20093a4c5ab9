package io.raftkv.ctl.feature.report;

import java.time.Instant;

record ReportedBackup(Instant time, long sizeBytes, boolean full) {}
