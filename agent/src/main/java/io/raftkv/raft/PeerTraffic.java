package io.raftkv.raft;

/**
 * What a node has asked one other.
 *
 * @param failures requests that could not be sent, or were not answered in time
 * @param heartbeats that were answered, and the time that this took altogether
 */
public record PeerTraffic(long sentBytes, long receivedBytes, long failures, long heartbeats, long heartbeatNanos) {
    public static final PeerTraffic NONE = new PeerTraffic(0, 0, 0, 0, 0);
}
