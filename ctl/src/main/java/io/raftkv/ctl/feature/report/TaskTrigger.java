package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** An event that makes a manual maintenance task necessary. */
record TaskTrigger(Instant time, String description) {}
