package io.raftkv.node.cluster;

import io.raftkv.api.node.NodeDescription;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.raft.PeerAddress;
import java.util.UUID;

/**
 * Who this process is.
 *
 * @param http base URL by which others reach it
 * @param instanceId the life of its data directory
 * @param bootId the life of this process; see {@code BootId}
 */
public record NodeIdentity(
        String nodeId,
        PeerAddress address,
        String http,
        UUID clusterId,
        long epoch,
        String instanceId,
        long bootId,
        String version) {
    /** As others hear it. */
    public NodeDescription description() {
        return new NodeDescription(
                nodeId, address.toString(), http, instanceId, bootId, version, AgentFormats.READABLE);
    }

    /** {@code <cluster id>/<epoch>}. */
    public String clusterTag() {
        return clusterId + "/" + epoch;
    }
}
