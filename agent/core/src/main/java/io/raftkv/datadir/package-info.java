/**
 * Sets aside, restores or replaces a stopped node's data directory during an operation. Used locally by
 * {@code raftkvctl}, and on the nodes' hosts by {@code raftkv-agent offline move}.
 */
package io.raftkv.datadir;
