package io.raftkv.ctl.feature.restore;

import io.raftkv.api.access.TokenApi;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/**
 * Preserves a running cluster's tokens across a restore. The backup's tokens would reinstate revoked tokens and lock
 * out newer ones, possibly including the restore's own. The bootstrap node reads the token hashes from a file next to
 * its data.
 */
record TokenPreserver(Invocation invocation, NodeGroup nodes) {
    static final String UNSECURED = "the restored cluster is UNSECURED: any client that can reach it can read and"
            + " write all data, even if the backup is from a secured cluster";

    /** Describes which tokens will be valid after the restore, for the plan. */
    String consequence(String restoredCluster, boolean newClusterId) {
        return consequence(newest().map(TokensResponse::clusterId), restoredCluster, newClusterId);
    }

    /** @param liveCluster the cluster whose tokens can be read, if any */
    static String consequence(Optional<String> liveCluster, String restoredCluster, boolean newClusterId) {
        String login = "; if your token is rejected afterward: raftkvctl login --host NODE";
        if (liveCluster.isPresent() && (newClusterId || liveCluster.get().equals(restoredCluster))) {
            return "the current tokens are preserved, and the backup's tokens are discarded";
        }
        if (newClusterId) {
            return "no token remains valid, because the current tokens cannot be read and the cluster ID changes"
                    + login;
        }
        return "the backup's TOKENS RETURN, including any that were revoked after the backup. "
                + (liveCluster.isPresent()
                        ? "The current cluster's tokens also stay valid"
                        : "Newer tokens are lost, because the current tokens cannot be read" + login);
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
        if (!invocation.hasToken()) {
            return Optional.empty();
        }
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
