package io.raftkv.ctl.feature.restore.epoch;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.DataIdentity;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.StartGuard;
import java.nio.file.Path;

/**
 * The facts on a node's host that every restore, recovery or join changes.
 *
 * @param epoch 0 if the node has no readable {@code raft/identity}
 * @param instance the data directory's instance ID, or {@code null} without an identity
 * @param bootstraps the number of epochs that were bootstrapped in this data directory
 * @param guard the ID of the operation whose start guard is set, or {@code null}
 */
public record HostState(long epoch, String instance, int bootstraps, String guard) {
    /** Reads the state from the host's files, whether or not an agent is running or installed. */
    public static HostState read(HostConnector hosts, NodeEntry node) {
        return read(hosts, node, node.dataDirectory());
    }

    public static HostState read(HostConnector hosts, NodeEntry node, Path dataDirectory) {
        JsonNode identity = DataIdentity.read(hosts.host(node), dataDirectory).fields();
        return new HostState(
                identity.path("epoch").asLong(),
                identity.path("instance_id").asText(null),
                identity.path("foundings").size(),
                hosts.service(node).startGuard().map(StartGuard::operation).orElse(null));
    }
}
