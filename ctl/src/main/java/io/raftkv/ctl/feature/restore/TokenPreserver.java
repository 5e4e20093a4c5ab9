package io.raftkv.ctl.feature.restore;

import io.raftkv.api.Json;
import io.raftkv.api.access.TokenApi;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.RemoteFilePermissions;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/**
 * Preserves a running cluster's tokens across a restore. The backup's tokens would reinstate revoked tokens and lock
 * out newer ones, possibly including the restore's own. The bootstrap node reads the token hashes from a file next to
 * its data.
 */
record TokenPreserver(Invocation invocation, NodeGroup nodes) {
    static final String CONSEQUENCE =
            "the current tokens are preserved if a node is still reachable. Otherwise, the backup's"
                    + " tokens are restored: check raftkvctl token list afterward, and run raftkvctl login --host"
                    + " NODE if your token is rejected";

    /**
     * Writes the newest available token list.
     *
     * @param unpacked the bootstrap node's future data directory
     */
    void writeTo(Path unpacked) {
        if (!invocation.hasToken()) {
            return;
        }
        Parallel.map(nodes.all(), this::fetchTokens).stream()
                .flatMap(Optional::stream)
                .max(Comparator.comparingLong(TokensResponse::revision))
                .ifPresent(newest -> {
                    Host host = invocation
                            .hosts()
                            .host(NodeArgument.entry(
                                    invocation.context(), nodes.bootstrapNode().id()));
                    String owner = new RemoteFile(host, unpacked.toString())
                            .permissions()
                            .owner();
                    new RemoteFile(
                                    host,
                                    unpacked.resolve(TokenApi.PRESERVED_TOKENS_FILE)
                                            .toString())
                            .write(Json.bytes(newest), new RemoteFilePermissions("600", owner));
                });
    }

    private Optional<TokensResponse> fetchTokens(ManagedNode node) {
        try {
            return Optional.of(invocation.client().at(node.http()).tokens(true));
        } catch (CtlException unavailable) {
            return Optional.empty();
        }
    }
}
