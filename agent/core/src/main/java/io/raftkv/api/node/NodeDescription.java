package io.raftkv.api.node;

import io.raftkv.api.SupportedFormats;

/**
 * A node's identity, addresses and version, as announced to other members and stored in the replicated state.
 *
 * @param address the Raft address as the node wrote it
 * @param http the base URL; {@code null} if unknown
 * @param instanceId the data directory's ID; {@code null} if the node has none yet
 * @param bootId a number that increases with each start; 0 if none
 * @param version the binary's version; {@code null} if unknown
 * @param reads the formats that the binary can read; empty if unknown
 * @param etcd the URL of the etcd API; {@code null} if the node has no such port
 */
public record NodeDescription(
        String nodeId,
        String address,
        String http,
        String instanceId,
        long bootId,
        String version,
        SupportedFormats reads,
        String etcd) {
    public NodeDescription {
        reads = reads == null ? SupportedFormats.NOT_ANNOUNCED : reads;
    }

    public NodeDescription(
            String nodeId,
            String address,
            String http,
            String instanceId,
            long bootId,
            String version,
            SupportedFormats reads) {
        this(nodeId, address, http, instanceId, bootId, version, reads, null);
    }
}
