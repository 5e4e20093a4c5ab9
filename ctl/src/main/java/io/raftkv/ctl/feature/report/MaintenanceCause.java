package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** An event that makes a manual maintenance task necessary. */
record MaintenanceCause(Instant time, String description) {}
