package io.raftkv.ctl.feature.restore.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.Timeouts;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.diagnosis.FormerHost;
import io.raftkv.datadir.DataLocation;
import io.raftkv.datadir.DataMove;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * A former host that has the old cluster's data.
 *
 * @param aside the path that the data is moved to
 */
record FenceTarget(FormerHost host, ManagedNode node, Path aside) {
    /**
     * Reads the data directory's identity over SSH. The host name alone proves nothing, because it may now be an alias
     * of a new node or belong to another cluster. {@code offline inspect} cannot be used while the agent is running.
     *
     * @return empty if the directory has no identity, or belongs to the current epoch or another cluster
     */
    static Optional<FenceTarget> inspect(Invocation invocation, ClusterStatus current, FormerHost host, NodeEntry entry)
            throws IOException {
        String file = entry.dataDirectory().resolve("raft/identity").toString();
        Optional<byte[]> content = new RemoteFile(invocation.hosts().host(entry), file).bytesIfExists();
        if (content.isEmpty()) {
            return Optional.empty();
        }
        JsonNode identity = parseIdentity(content.get())
                .orElseThrow(() -> new CtlException(ExitCode.DAMAGED, file + " is corrupt"));
        boolean currentEpoch = Objects.equals(identity.path("epoch").asLong(), current.epoch());
        if (currentEpoch || !identity.path("cluster_id").asText().equals(current.clusterId())) {
            return Optional.empty();
        }
        ManagedNode node = invocation.cluster().node(entry);
        return node.files()
                .setAsidePathForRemoved(entry.dataDirectory())
                .map(path -> new FenceTarget(host, node, path));
    }

    private static Optional<JsonNode> parseIdentity(byte[] content) {
        try {
            return Optional.of(Json.mapper().readTree(content).path("identity"))
                    .filter(identity -> identity.hasNonNull("cluster_id") && identity.hasNonNull("epoch"));
        } catch (IOException notJson) {
            return Optional.empty();
        }
    }

    String describe() {
        return host.name() + ": disable and stop the agent, and move its data to " + aside;
    }

    /** Moves the data last, so that a repeated command still recognizes a partly fenced host. */
    void fence(Timeouts timeouts) throws IOException {
        node.service().setStartsAtBoot(false);
        node.service().stop(timeouts.stop());
        node.data(new DataLocation(node.dataDirectory(), Optional.of(aside), "fence"))
                .move(DataMove.SET_ASIDE);
    }
}
