package io.raftkv.node.expiry;

/**
 * A node's session and expiry counters.
 *
 * @param backlogMillis how long the oldest due key has been overdue
 */
public record SessionStats(
        long sessions, long renewed, long lost, long closed, long expired, long expiredKeys, long backlogMillis) {}
