package io.raftkv.ctl.feature.restore.run;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.access.SecretHash;
import io.raftkv.api.access.StoredToken;
import io.raftkv.api.access.TokensResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.epoch.NodeGroup;
import io.raftkv.ctl.feature.restore.epoch.OfflineTokens;
import io.raftkv.ctl.feature.restore.epoch.RestoreDestination;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Repeats the revocations of a restore's epoch after a rollback, because the old data does not have them. */
record AbortedRevocations(Invocation invocation, String operation) {
    /** Only warns on failure, because the rollback itself has succeeded. */
    void repeat(RestoreDestination bootstrap) {
        Path data = bootstrap.forOperation(operation).aborted();
        try {
            if (NodeGroup.of(invocation, List.of(bootstrap))
                    .bootstrapNode()
                    .files()
                    .view()
                    .exists(data)) {
                repeat(new OfflineTokens(invocation, bootstrap.node(), data)
                        .read()
                        .orElseThrow(() -> new IOException("the agent cannot read " + data))
                        .list());
            }
        } catch (CtlException | IOException e) {
            invocation.warn("a token that was revoked during the restore may be valid again: " + e.getMessage()
                    + command("; to retry: raftkvctl op abort %s", operation));
        }
    }

    private void repeat(TokensResponse aborted) {
        // A copy of the client has not seen the aborted epoch, so it accepts responses from the earlier one.
        AgentClient client = invocation.client().withTimeout(invocation.client().timeout());
        TokensResponse live = client.tokens(true);
        for (StoredToken token : live.tokens()) {
            if (live.clusterId().equals(aborted.clusterId())
                    && isRevoked(token.secrets().get(0), aborted)) {
                client.revokeToken(token.name(), false);
                invocation.info("revoked the token " + token.name() + " again");
            }
        }
        aborted.denied().stream()
                .filter(jwt -> live.denied().stream()
                        .noneMatch(known -> known.name().equals(jwt.name()) && known.beforeMs() >= jwt.beforeMs()))
                .forEach(jwt -> client.revokeToken(jwt.name(), true));
    }

    /** A revoked secret keeps its origin, unlike a secret that the restored data never had. */
    private static boolean isRevoked(SecretHash secret, TokensResponse aborted) {
        return aborted.origins().stream()
                        .anyMatch(origin ->
                                origin.sha256().equals(secret.sha256()) && origin.updatedMs() > secret.sinceMs())
                && aborted.tokens().stream()
                        .flatMap(token -> token.secrets().stream())
                        .noneMatch(valid -> valid.sha256().equals(secret.sha256()));
    }
}
