package io.raftkv.ctl.feature.member;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.InitStatus;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl cluster init}. The first initial member makes the safety checks. */
@Command(
        name = "init",
        description = {
            "Initialize a cluster whose nodes wait with 'raft.initial_members'.",
            "Every listed member must be running and confirm that it is empty. The command needs no SSH access, and waits"
                    + " up to --timeout (default: 2m) for each stage.",
            "Run it once, and never from a startup script: after the loss of all volumes, it would create an empty cluster.",
            "Exits with code 6 if a cluster already exists or a node has unexpected data."
        },
        footer = {"raftkvctl cluster init --endpoints http://raftkv-0:8080", "raftkvctl cluster init --restored"})
final class ClusterInitCommand extends ChangeCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String RUNBOOK = "raftkvctl runbook show containers";

    @Option(
            names = "--restored",
            description =
                    "Start from the backup that 'restore run --data-dir' put into the first member's data directory.")
    private boolean restored;

    private record FirstMember(AgentClient client, InitStatus status) {}

    private record Result(String clusterId, List<String> members, boolean restored) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        invocation.allowAnyCluster();
        FirstMember first = retry(invocation, "the nodes to start", () -> findFirstMember(invocation.client()));
        requireExpectedCluster(invocation.context(), first.status());
        return Change.of(invocation, plan(first.status()), Consent.ALWAYS, () -> initialize(invocation, first));
    }

    private CommandReport initialize(Invocation invocation, FirstMember first) {
        retry(
                invocation,
                "every member to confirm that it is empty",
                () -> first.client().withTimeout(timeout(invocation)).initialize(restored));
        List<String> members = first.status().members();
        String clusterId = retry(
                invocation,
                "the members to join the initialized cluster",
                () -> requireVoters(first.client(), members.size()));
        invocation.adoptCluster();
        return CommandReport.of("ClusterInitialized", new Result(clusterId, members, restored))
                .line("initialized cluster ", clusterId, restored ? " from the restored data" : "")
                .name(clusterId);
    }

    /** Prefers the context's endpoints, because an advertised address may be unreachable from outside the containers. */
    private static FirstMember findFirstMember(AgentClient client) {
        String firstUrl = client.initStatus().members().get(0);
        for (Endpoint endpoint : client.endpoints()) {
            AgentClient node = client.at(endpoint.toString());
            InitStatus status = node.initStatus();
            if (firstUrl.equals(status.url())) {
                return new FirstMember(node, status);
            }
        }
        return new FirstMember(client.at(firstUrl), client.at(firstUrl).initStatus());
    }

    private static void requireExpectedCluster(Context context, InitStatus first) {
        context.clusterId().filter(id -> !id.equals(first.clusterId())).ifPresent(id -> {
            throw CtlException.refused(
                    "context " + context.name() + " belongs to cluster " + id + ", but " + first.nodeId()
                            + " has no data of that cluster; nothing was changed",
                    "restore a backup (" + RUNBOOK + "), or add a new context for a new cluster");
        });
    }

    private Plan plan(InitStatus first) {
        String data = first.empty()
                ? "an empty cluster"
                : "cluster " + first.clusterId() + " from its data up to index " + first.lastIndex();
        return new Plan(
                "Initialize a cluster of " + String.join(", ", first.members()),
                List.of(
                        "check that every other member is empty",
                        first.nodeId() + ": bootstrap " + data,
                        "wait until all members are voters"),
                restored
                        ? List.of()
                        : List.of("if these nodes have lost their data, restore a backup instead: " + RUNBOOK));
    }

    private static String requireVoters(AgentClient first, int expected) {
        long voters = first.nodes().nodes().stream()
                .filter(node -> "Voter".equals(node.suffrage()))
                .count();
        if (voters < expected || !first.isReady()) {
            throw new CtlException(ExitCode.FAILURE, voters + " of " + expected + " members are voters");
        }
        return first.version().clusterId();
    }

    /** Repeats a request while a node is unreachable or not ready. Such a request had no effect. */
    private static <T> T retry(Invocation invocation, String goal, Supplier<T> request) {
        List<T> result = new ArrayList<>();
        try (ProgressBar progress = invocation.output().waiting("waiting for " + goal)) {
            invocation
                    .cluster()
                    .timeouts()
                    .awaitCondition(
                            timeout(invocation),
                            () -> {
                                try {
                                    result.add(request.get());
                                    return Optional.empty();
                                } catch (CtlException e) {
                                    requireTransient(e);
                                    return Optional.of(new UnmetCondition(e.getMessage()));
                                }
                            },
                            progress::note,
                            detail -> CtlException.timeout(
                                    "timed out waiting for " + goal + ": " + detail,
                                    "raftkvctl status; also check the nodes' logs for warnings about raft.initial_members"));
        }
        return result.get(0);
    }

    private static void requireTransient(CtlException problem) {
        if (!(problem instanceof AgentException response)) {
            // Other handshake failures are expected, because a node restarts its HTTP server after the bootstrap.
            if (Stream.<Throwable>iterate(problem, Objects::nonNull, Throwable::getCause)
                    .anyMatch(CertificateException.class::isInstance)) {
                throw problem;
            }
        } else if (response.errorCode() == ErrorCode.UNKNOWN_PATH) {
            throw CtlException.refused(
                    "a node is already a member of a cluster; nothing was changed",
                    "raftkvctl status; if other nodes have lost their data: " + RUNBOOK);
        } else if (response.errorCode() == ErrorCode.CONFLICT) {
            throw CtlException.refused(response.getMessage());
        } else if (response.errorCode() == ErrorCode.UNAUTHENTICATED) {
            throw new CtlException(
                    response.exitCode(),
                    response.getMessage(),
                    "on a node, run raftkv-agent token NAME --role admin --expires 1h, and pass the token with --token-file");
        } else if (!response.isRetryable()) {
            throw problem;
        }
    }

    private static Duration timeout(Invocation invocation) {
        return invocation.timeoutOr(TIMEOUT);
    }
}
