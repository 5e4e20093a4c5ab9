package io.raftkv.raft;

/**
 * Statistics for the requests that this node has sent to one peer.
 *
 * @param failures the number of requests that could not be sent or timed out
 * @param heartbeats the number of acknowledged heartbeats
 * @param heartbeatNanos the total round-trip time of those heartbeats
 */
public record PeerTraffic(long sentBytes, long receivedBytes, long failures, long heartbeats, long heartbeatNanos) {
    public static final PeerTraffic NONE = new PeerTraffic(0, 0, 0, 0, 0);
}
