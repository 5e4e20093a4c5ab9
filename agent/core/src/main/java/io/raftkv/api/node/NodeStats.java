package io.raftkv.api.node;

/**
 * The node's identity and process status in {@code GET /stats}.
 *
 * @param bootId a decimal number that increases with each start on the same data directory
 * @param draining whether the node is draining or drained
 * @param standalone whether {@code raft.enabled} is false
 */
public record NodeStats(
        String id,
        String version,
        String clusterId,
        long epoch,
        long uptimeSeconds,
        String bootId,
        boolean draining,
        boolean standalone) {}
