/**
 * Keys, one by one and many at once: JSON, CSV, directory trees, and the exports of etcd and Consul.
 *
 * <p>An import checks its whole input first. Then it writes batches over a bounded number of connections; a key that
 * occurs twice is written in order. It sets each key to its value, so that repeating an interrupted import is safe. An
 * export reads pages, each of them one consistent point. Keys become file names only when they cannot leave the target
 * directory.
 *
 * <p>{@link io.raftkv.ctl.feature.kv.KvHistoryCommand} tells what happened to keys. {@link io.raftkv.ctl.feature.kv.KeyHistoryPlan} decides
 * which backups to read, and when the log of a node takes over; {@link io.raftkv.ctl.feature.kv.KeyHistoryReader} has the agent's
 * offline program replay one after the other.
 *
 * <p>{@link io.raftkv.ctl.feature.kv.KvWatchCommand} shows changes as they happen. {@link io.raftkv.ctl.feature.kv.ReconnectingWatch} follows them from
 * node to node, and {@link io.raftkv.ctl.feature.kv.WatchHandler} runs the user's command after them.
 */
package io.raftkv.ctl.feature.kv;
