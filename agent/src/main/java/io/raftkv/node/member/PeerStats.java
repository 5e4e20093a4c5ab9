package io.raftkv.node.member;

/**
 * What this node knows of another member from its own exchange with it, counted since its start.
 *
 * @param lag in entries, and {@code lastContactMillis}; {@code null} unless this node leads
 * @param failures requests that could not be sent, or were not answered in time
 * @param heartbeats that were answered, and the time that this took altogether
 */
public record PeerStats(
        String id,
        Long lag,
        Long lastContactMillis,
        long sentBytes,
        long receivedBytes,
        long failures,
        long heartbeats,
        long heartbeatNanos) {}
