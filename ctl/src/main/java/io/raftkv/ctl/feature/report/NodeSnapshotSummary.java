package io.raftkv.ctl.feature.report;

import java.time.Instant;
import java.util.Optional;

/** @param logEntries since the newest snapshot */
record NodeSnapshotSummary(String node, Optional<Instant> newest, long logEntries) {}
