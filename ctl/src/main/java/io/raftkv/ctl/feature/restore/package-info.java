/**
 * Backups brought back to stopped nodes, and clusters that go on from one member when a majority is lost for good.
 *
 * <p>{@link io.raftkv.datadir.MovableDataDirectory} has the moves on one data directory: unpacked beside it, swapped by renames, the old
 * one set aside and never deleted, and each of them back again. {@link io.raftkv.ctl.feature.restore.RestoreSteps} makes them the
 * steps of an operation, for one directory or for a whole cluster, from {@link io.raftkv.ctl.feature.restore.RestoreParameters},
 * which are all that the journal keeps.
 *
 * <p>What decides a recovery is pure: {@link io.raftkv.ctl.feature.restore.QuorumLossCheck} says whether a majority is lost at all,
 * {@link io.raftkv.ctl.feature.restore.SurvivorSelection} which member reaches furthest, {@link io.raftkv.ctl.feature.restore.JoinOrder}
 * in which order the others find back to it. {@link io.raftkv.ctl.feature.restore.RecoverySteps} carries it out: no survivor's
 * data is touched before the chosen one serves again, and none is ever deleted ({@code agent/docs/start-rules.md},
 * "Forced recovery").
 *
 * <p>{@link io.raftkv.ctl.feature.restore.RestoreKeysCommand} stops no node: it opens a backup in an agent of its own
 * ({@link io.raftkv.ctl.feature.restore.PointInTimeView}) and writes the keys that differ to the cluster that serves
 * ({@link io.raftkv.ctl.feature.restore.KeyRestoreDiff}).
 */
package io.raftkv.ctl.feature.restore;
