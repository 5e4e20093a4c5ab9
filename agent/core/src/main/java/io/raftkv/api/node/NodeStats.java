package io.raftkv.api.node;

/**
 * @param bootId the life of this process, as a decimal number that grows with each start on one data directory
 * @param draining whether the node is being drained or is drained
 */
public record NodeStats(
        String id, String version, String clusterId, long epoch, long uptimeSeconds, String bootId, boolean draining) {}
