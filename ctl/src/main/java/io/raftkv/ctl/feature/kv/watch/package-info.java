/**
 * Shows changes as they happen. {@link ReconnectingWatch} fails over between nodes, and {@link WatchCommandRunner} runs
 * the user's command after changes.
 */
package io.raftkv.ctl.feature.kv.watch;
