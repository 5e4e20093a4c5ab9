/**
 * Restores backups to stopped nodes, and recovers a cluster from one member after permanent quorum loss.
 *
 * <p>{@link io.raftkv.datadir.MovableDataDirectory} provides reversible moves on one data directory: unpacking next to
 * it, swapping by rename, and setting the old data aside without deleting it.
 * {@link io.raftkv.ctl.feature.restore.RestoreSteps} turns these into an operation for one directory or a whole
 * cluster, using only the {@link io.raftkv.ctl.feature.restore.RestoreParameters} stored in the journal.
 *
 * <p>Recovery decisions are pure functions: {@link io.raftkv.ctl.feature.restore.QuorumLossCheck} checks that quorum is
 * lost, {@link io.raftkv.ctl.feature.restore.SurvivorSelection} selects the member with the newest data, and
 * {@link io.raftkv.ctl.feature.restore.JoinOrderPlanner} orders the rejoining nodes.
 * {@link io.raftkv.ctl.feature.restore.RecoverySteps} executes the recovery. No other survivor's data is touched until
 * the selected member is serving, and no data is deleted ({@code agent/docs/start-rules.md}, "Forced recovery").
 *
 * <p>{@link io.raftkv.ctl.feature.restore.RestoreKeysCommand} stops no node. It opens a backup in a temporary agent
 * ({@link io.raftkv.ctl.feature.restore.PointInTimeView}) and writes the differing keys to the live cluster
 * ({@link io.raftkv.ctl.feature.restore.KeyRestoreDiff}).
 */
package io.raftkv.ctl.feature.restore;
