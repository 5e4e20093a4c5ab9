package io.raftkv.ctl.feature.report;

import java.time.Instant;
import java.util.Optional;

/**
 * A node's snapshot status.
 *
 * @param logEntries the number of entries since the newest snapshot
 */
record NodeSnapshotSummary(String node, Optional<Instant> newest, long logEntries) {}
