package io.raftkv.ctl.review;

import java.time.Instant;

record ReportedBackup(Instant time, long sizeBytes, boolean full) {}
