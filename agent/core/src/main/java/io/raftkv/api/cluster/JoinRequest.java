package io.raftkv.api.cluster;

import io.raftkv.api.SupportedFormats;

/**
 * The request body of {@code POST /cluster/join}.
 *
 * @param addr the Raft address, as {@code host:port}
 * @param http the joining node's base URL; derived from {@code addr} and port 8080 if absent
 * @param auto whether the agent sent the request automatically because of {@code join_addr}; such a request is rejected
 *     for a removed node
 * @param instanceId the ID of the joining node's data directory
 * @param clusterId the cluster that the joining node's data belongs to; {@code null} if it has no data
 * @param nonvoter whether the node remains a nonvoter after catching up
 * @param reads the formats that the joining node can read; {@code null} if sent by an operator
 * @param etcd the URL of the joining node's etcd API; {@code null} if it has none, or if sent by an operator
 */
public record JoinRequest(
        String nodeId,
        String addr,
        String http,
        Boolean auto,
        String instanceId,
        String bootId,
        String version,
        Boolean nonvoter,
        String clusterId,
        SupportedFormats reads,
        String etcd) {
    public JoinRequest(
            String nodeId,
            String addr,
            String http,
            Boolean auto,
            String instanceId,
            String bootId,
            String version,
            Boolean nonvoter,
            String clusterId) {
        this(nodeId, addr, http, auto, instanceId, bootId, version, nonvoter, clusterId, null, null);
    }

    public JoinRequest asNonvoter() {
        return new JoinRequest(nodeId, addr, http, auto, instanceId, bootId, version, true, clusterId, reads, etcd);
    }
}
