package io.raftkv.ctl.service.rolling;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ConnectedCluster;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that a restart would not fail on a stalled or full disk, lose data that only the running process still holds,
 * or pick up incompatible secrets.
 */
final class RestartSafetyCheck {
    private static final Set<String> MISSING_FILE_CODES =
            Set.of(HealthProblem.FILES_MISSING, HealthProblem.FILES_DELETED);
    private static final String JWT_SECRET = "auth.jwt_secret";
    private static final List<String> SECRETS = List.of(JWT_SECRET, "auth.cluster_token");
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);
    private static final String SECONDARY_SUFFIX = "_also";

    /** Far less than {@code storage.reserve}, because lowering the reserve requires a restart. */
    private static final long START_MIN_FREE_BYTES = 8L << 20;

    private RestartSafetyCheck() {}

    /** @throws CtlException if any of the nodes must not be restarted */
    static void require(ConnectedCluster cluster, ClusterStatus status, List<String> ids) {
        List<NodeStatus> up = status.nodes().stream().filter(NodeStatus::isUp).toList();
        List<NodeStatus> selected =
                up.stream().filter(node -> ids.contains(node.id())).toList();
        selected.forEach(RestartSafetyCheck::requireFiles);
        selected.forEach(NodeStatus::requireResponsiveDisk);
        selected.forEach(RestartSafetyCheck::requireSpaceToStart);
        if (!cluster.hasToken()) {
            return;
        }
        AgentClient client = cluster.client();
        List<ConfigResponse> running = Parallel.map(up, node -> settingsOf(client, node)).stream()
                .flatMap(Optional::stream)
                .toList();
        List<ConfigResponse> secured = running.stream()
                .filter(current -> ids.contains(current.nodeId()) && current.file() != null)
                .filter(current -> current.value("auth.enabled").equals(Optional.of("true")))
                .toList();
        Parallel.map(
                        secured,
                        current -> cluster.node(current.nodeId()).software().settings(current.file()))
                .forEach(next -> next.ifPresent(settings -> {
                    requireSecrets(settings, running);
                    requireOwnToken(client, settings);
                }));
    }

    /** Returns the node's settings, or empty if it does not respond, which may be the reason for the restart. */
    private static Optional<ConfigResponse> settingsOf(AgentClient client, NodeStatus node) {
        try {
            return Optional.of(
                    client.at(node.http()).withTimeout(RESPONSE_TIMEOUT).config());
        } catch (CtlException unavailable) {
            return Optional.empty();
        }
    }

    private static void requireSpaceToStart(NodeStatus node) {
        if (node.diskFreeBytes() != null && node.diskFreeBytes() < START_MIN_FREE_BYTES) {
            throw CtlException.refused(
                    node.id() + " has a full data disk, so it might not start again",
                    command(
                            "free disk space on its host; or move the node to another host:"
                                    + " raftkvctl replace %s NEW_ID HOST",
                            node.id()));
        }
    }

    private static void requireFiles(NodeStatus node) {
        for (HealthProblem problem : node.problems()) {
            if (MISSING_FILE_CODES.contains(problem.code())) {
                throw CtlException.refused(problem.message(), problem.remedy());
            }
        }
    }

    /**
     * Checks that the node's next secrets are compatible with a running node's. This permits a restart that corrects a
     * wrong secret.
     */
    static void requireSecrets(ConfigResponse next, List<ConfigResponse> running) {
        for (String key : SECRETS) {
            boolean compatible = running.stream()
                    .anyMatch(node -> accepts(next, key, node.value(key)) && accepts(node, key, next.value(key)));
            if (!compatible) {
                throw CtlException.refused(
                        next.nodeId() + " would start with a different " + key
                                + " than the cluster uses, so nodes and clients would fail to authenticate",
                        "if the difference is a mistake, correct it on that host; otherwise, rotate it in three rolling restarts, so that both values are valid in"
                                + " between: raftkvctl runbook show secret");
            }
        }
    }

    /** Checks that the caller's token stays valid, so that the operation does not lose access midway. */
    private static void requireOwnToken(AgentClient client, ConfigResponse next) {
        if (next.value(JWT_SECRET + SECONDARY_SUFFIX).isEmpty() && isSignedWithSecondSecret(client)) {
            throw CtlException.refused(
                    "your token is signed with the old secret, which " + next.nodeId() + " would no longer accept",
                    command("raftkvctl login --host %s", next.nodeId()));
        }
    }

    private static boolean isSignedWithSecondSecret(AgentClient client) {
        try {
            WhoAmIResponse identity = client.whoAmI();
            return identity.kind().equals("jwt") && identity.superseded();
        } catch (CtlException unsupported) {
            return false;
        }
    }

    private static boolean accepts(ConfigResponse node, String key, Optional<String> secret) {
        return secret.equals(node.value(key))
                || secret.isPresent() && secret.equals(node.value(key + SECONDARY_SUFFIX));
    }
}
