package io.raftkv.ctl.feature.restore.run;

import io.raftkv.api.access.TokenApi;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.OfflineTokens;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import io.raftkv.ctl.feature.restore.epoch.UnpackedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Preserves the current tokens across a restore. The backup's tokens would reinstate revoked tokens and lock out newer
 * ones, possibly including the restore's own. The bootstrap node reads the token hashes from a file next to its data.
 *
 * @param nodes {@code null} for a directory restore
 */
public record TokenPreserver(Invocation invocation, NodeGroup nodes, RestoreParameters restore) {
    public static final String UNSECURED =
            "the restored cluster is UNSECURED: any client that can reach it can read and write all data";

    /** Describes which tokens will be valid after the restore, for the plan. */
    String consequence() {
        return consequence(
                nodes == null ? Optional.empty() : newest().map(TokensResponse::clusterId),
                restore.point().clusterId(),
                restore.newCluster().isPresent(),
                restore.places().stream().anyMatch(place -> place.aside() != null));
    }

    /** @param liveCluster the cluster whose running nodes report their tokens, if any */
    static String consequence(
            Optional<String> liveCluster, String restoredCluster, boolean newClusterId, boolean replacesData) {
        String login = "; if your token is rejected afterward: raftkvctl login --host NODE";
        if (liveCluster.isPresent() && (newClusterId || liveCluster.get().equals(restoredCluster))) {
            return "the current tokens are preserved, and the backup's tokens are discarded";
        }
        if (newClusterId) {
            return "no token remains valid, because the cluster ID changes; later JWT revocations are unknown" + login;
        }
        if (liveCluster.isEmpty() && replacesData) {
            return "the tokens are taken from the replaced data, if that is a readable, later copy of the backup's"
                    + " cluster; otherwise the restore warns that revocations are unknown";
        }
        return "the backup's TOKENS RETURN, and later revocations are unknown"
                + (liveCluster.isPresent() ? ". The current cluster's tokens also stay valid" : login);
    }

    /** Reads the stopped nodes' data, unless a cluster with a leader has reported its tokens, which adds no downtime. */
    void importReplaced(String operation) throws IOException {
        RestoreDestination first = restore.places().get(0);
        Path unpacked = first.forOperation(operation).unpacked();
        boolean reported = nodes != null
                && restore.origin().replaced() != null
                && nodes.bootstrapNode().files().view().exists(unpacked.resolve(TokenApi.PRESERVED_TOKENS_FILE));
        List<OfflineTokens> copies = restore.places().stream()
                .filter(place -> place.aside() != null)
                .map(place -> new OfflineTokens(
                        invocation, place.node(), Path.of(place.equals(first) ? place.data() : place.aside())))
                .toList();
        if (!reported
                && !copies.isEmpty()
                && restore.newCluster().isEmpty()
                && !new OfflineTokens(invocation, first.node(), unpacked).importNewest(copies)) {
            invocation.warn("token revocations after the restore point are unknown, because the replaced data is older,"
                    + " unreadable or from another cluster; review the tokens: raftkvctl token list");
        }
    }

    /**
     * Writes the newest available token list.
     *
     * @param unpacked the bootstrap node's future data directory
     */
    void writeTo(Path unpacked) {
        newest().ifPresent(newest ->
                new UnpackedDirectory(invocation, nodes, unpacked).writeJson(TokenApi.PRESERVED_TOKENS_FILE, newest));
    }

    private Optional<TokensResponse> newest() {
        return Parallel.map(nodes.all(), this::fetchTokens).stream()
                .flatMap(Optional::stream)
                .max(Comparator.comparingLong(TokensResponse::revision));
    }

    private Optional<TokensResponse> fetchTokens(ManagedNode node) {
        try {
            return Optional.of(invocation.client().at(node.http()).tokens(true));
        } catch (CtlException unavailable) {
            return Optional.empty();
        }
    }
}
