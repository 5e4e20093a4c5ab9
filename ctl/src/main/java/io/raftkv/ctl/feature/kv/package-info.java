/**
 * Commands for individual keys and for bulk transfer using JSON, CSV, directory trees, and etcd and Consul exports.
 *
 * <p>An import validates its whole input first, then writes batches over a bounded number of connections. Duplicate
 * keys are written in input order. The writes are idempotent, so an interrupted import is safe to repeat. An export
 * reads pages, each of which is consistent. A key becomes a file name only if it cannot escape the target directory.
 *
 * <p>{@link io.raftkv.ctl.feature.kv.KvHistoryCommand} shows past changes to keys.
 * {@link io.raftkv.ctl.feature.kv.KeyHistoryPlan} decides which backups to read and when to switch to a node's log, and
 * {@link io.raftkv.ctl.feature.kv.KeyHistoryReader} replays them in order with the agent's offline command.
 * For {@code kv diff} and {@code kv undo}, {@link io.raftkv.ctl.feature.kv.PeriodReader} cuts the same logs at a
 * period's two ends. {@link io.raftkv.ctl.feature.kv.UndoPlan} compares those states with the live keys.
 *
 * <p>{@link io.raftkv.ctl.feature.kv.KvWatchCommand} shows changes as they happen.
 * {@link io.raftkv.ctl.feature.kv.ReconnectingWatch} fails over between nodes, and
 * {@link io.raftkv.ctl.feature.kv.WatchCommandRunner} runs the user's command after changes.
 */
package io.raftkv.ctl.feature.kv;
