package io.raftkv.node.cluster;

import io.raftkv.api.node.NodeDescription;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.raft.PeerAddress;
import java.util.UUID;

/**
 * Identifies this agent process and its cluster.
 *
 * @param http the base URL at which other nodes reach this node
 * @param instanceId the data directory's ID
 * @param bootId the ID of this run of the process; see {@code BootIdCodec}
 * @param etcd the URL of the etcd API; {@code null} if the node has no such port
 */
public record NodeIdentity(
        String nodeId,
        PeerAddress address,
        String http,
        UUID clusterId,
        long epoch,
        String instanceId,
        long bootId,
        String version,
        String etcd) {

    public NodeIdentity(
            String nodeId,
            PeerAddress address,
            String http,
            UUID clusterId,
            long epoch,
            String instanceId,
            long bootId,
            String version) {
        this(nodeId, address, http, clusterId, epoch, instanceId, bootId, version, null);
    }

    /** Returns the description that is sent to peers. */
    public NodeDescription description() {
        return new NodeDescription(
                nodeId, address.toString(), http, instanceId, bootId, version, AgentFormats.READABLE, etcd);
    }

    /** Returns {@code <cluster id>/<epoch>}. */
    public String clusterTag() {
        return clusterId + "/" + epoch;
    }
}
