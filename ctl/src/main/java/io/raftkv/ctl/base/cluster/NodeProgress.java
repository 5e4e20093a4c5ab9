package io.raftkv.ctl.base.cluster;

import java.util.Optional;

/**
 * The epoch and log progress that a node reports.
 *
 * @param epoch empty if the node belongs to no cluster
 * @param applied the number of log entries applied out of {@code last}, or 0 if not reported
 * @param snapshotBytes the size of the node's newest snapshot, or 0 if not reported
 */
public record NodeProgress(Optional<Long> epoch, long applied, long last, long snapshotBytes) {}
