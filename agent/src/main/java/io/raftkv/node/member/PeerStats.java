package io.raftkv.node.member;

/**
 * Statistics on this node's Raft traffic with one peer since startup.
 *
 * @param lag the lag in entries; like {@code lastContactMillis}, {@code null} unless this node is the leader
 * @param failures the number of requests that could not be sent or timed out
 * @param heartbeats the number of acknowledged heartbeats, which took {@code heartbeatNanos} in total
 * @param exchangesVotes whether both nodes are voters, which contact each other even without a leader
 */
public record PeerStats(
        String id,
        Long lag,
        Long lastContactMillis,
        long sentBytes,
        long receivedBytes,
        long failures,
        long heartbeats,
        long heartbeatNanos,
        boolean exchangesVotes) {}
