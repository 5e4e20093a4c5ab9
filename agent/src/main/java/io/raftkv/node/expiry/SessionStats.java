package io.raftkv.node.expiry;

/** @param backlogMillis for how long the first key that is due has been so */
public record SessionStats(
        long sessions, long renewed, long lost, long closed, long expired, long expiredKeys, long backlogMillis) {}
