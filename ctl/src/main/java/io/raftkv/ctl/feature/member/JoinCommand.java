package io.raftkv.ctl.feature.member;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.UnmetCondition;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.credentials.ExpiringCertificateRenewer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl join}, which adds a node to the cluster. */
@Command(
        name = "join",
        description = {
            "Add a node to the cluster.",
            "The node joins as a nonvoter and is promoted once it has caught up. The command is safe to repeat. To"
                    + " bring back a removed node, move its data directory aside, add the node, and then start its agent. Use --no-wait in that"
                    + " case, so that the command does not wait for an agent that is not running yet.",
            "With --install, the command first installs the agent on the host over SSH, copies a member's"
                    + " configuration and starts the agent. If the installation is interrupted, continue with"
                    + " 'raftkvctl op resume' or roll back with 'raftkvctl op abort'."
        },
        footer = {
            "raftkvctl join node4 kv4.example.com",
            "raftkvctl join node4 kv4.example.com --install --ssh admin@kv4.example.com"
        })
public class JoinCommand extends SetupCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /** Long enough for a machine that is booting. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    @Parameters(index = "0", paramLabel = "ID", description = "Node ID, as set in 'raft.node_id'.")
    private String id;

    @Parameters(index = "1", paramLabel = "HOST[:PORT]", description = "The node's Raft address (default port: 7000).")
    private String host;

    @Option(names = "--http", paramLabel = "URL", description = "The node's HTTP address (default: http://HOST:8080).")
    private String http;

    @Option(names = "--nonvoter", description = "Keep the node as a nonvoter after it has caught up.")
    private boolean nonvoter;

    @Option(names = "--spare", description = "Keep the node as a nonvoter until a voter fails, and then promote it.")
    private boolean spare;

    @Option(names = "--zone", paramLabel = "ZONE", description = "The node's failure zone, such as its rack or site.")
    private String zone;

    @Option(names = "--no-wait", description = "Do not wait for the node to catch up.")
    private boolean noWait;

    @Option(names = "--install", description = "Install and configure the agent on HOST first.")
    private boolean install;

    @Option(
            names = "--require-empty",
            description = "With --install, refuse a host that has data, instead of setting the data aside.")
    private boolean requireEmpty;

    @Mixin
    private NewHostOptions machine;

    private record JoinResult(String nodeId, String suffrage, boolean alreadyMember, String clusterId) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        String address = NewHostOptions.raftAddress(host);
        validateOptions();
        ExpiringCertificateRenewer certificates = invocation.expiringCertificates();
        certificates.describe().ifPresent(invocation::info);
        Change join = join(invocation, address);
        return certificates.isAnyDue() ? join.withSideTask(certificates::renew) : join;
    }

    private Change join(Invocation invocation, String address) throws IOException {
        ClusterStatus status = MemberChangePlanner.statusAfterElection(invocation);
        ZoneName.requireSameSpelling(zone, status.placementOrDefault().zones().values());
        spare |= !nonvoter && !status.isVoter(id) && new MemberChangePlanner(invocation, status).returnsAsSpare(id);
        nonvoter |= spare;
        if (install) {
            NamedHost named = machine.named(invocation.context(), id, address, http);
            return new MemberChangeOperation(invocation)
                    .takeOverOr(
                            MemberChangeRequest.join(named),
                            () -> new HostJoin(invocation, named, placement(address), requireEmpty).change(status));
        }
        String url = http == null ? null : Endpoint.parse(http).toString();
        new OldDataCheck(invocation, id).beforeJoin(status, address, url);
        boolean done = placement(address).isInEffect(status)
                && (url == null || url.equals(status.require(id).http()));
        Plan plan = plan(invocation, status, address).unless(done);
        return Change.of(
                invocation,
                plan,
                Consent.ALWAYS,
                () -> conclude(invocation, done ? existingMember(status) : add(invocation, address, url)));
    }

    private JoinResponse existingMember(ClusterStatus status) {
        String suffrage = nonvoter ? "Nonvoter" : "Voter";
        return new JoinResponse(status.clusterId(), status.require(id).epoch(), id, suffrage, true, null);
    }

    private CommandReport conclude(Invocation invocation, JoinResponse response) {
        // Wait without holding the lease: catch-up continues automatically and can take hours for a large data set.
        String suffrage = noWait ? response.suffrage() : awaitCaughtUp(invocation);
        JoinResult result = new JoinResult(id, suffrage, response.alreadyMember(), response.clusterId());
        String outcome = response.alreadyMember() ? " was already a member, " : " joined, ";
        return CommandReport.of("NodeJoined", result)
                .line(id, outcome, spare ? "spare" : suffrage)
                .name(id);
    }

    private JoinResponse add(Invocation invocation, String address, String url) {
        JoinRequest request =
                new JoinRequest(id, address, url, null, null, null, null, nonvoter ? Boolean.TRUE : null, null);
        // New agents also join by themselves, at any time, and this request never changes an existing member's vote.
        invocation.skipPlanRecheck();
        JoinResponse response = invocation.changeMembers("join " + id, leader -> {
            placement(address).save(invocation.client());
            return leader.join(request);
        });
        if (response.warning() != null) {
            invocation.warn(response.warning());
        }
        invocation.hostRecords().record(invocation.context().node(id).stream().toList());
        if (!response.alreadyMember()) {
            LoadBalancerReminder.print(invocation.output(), List.of(id), List.of());
        }
        return response;
    }

    private NewMemberPlacement placement(String address) {
        return new NewMemberPlacement(id, address, nonvoter, spare, zone);
    }

    private void validateOptions() {
        ZoneName.requireValid(zone);
        if (!install && (machine.isGiven() || requireEmpty)) {
            throw CtlException.usage("--package, --ssh and --require-empty require --install", "add --install");
        }
        if (install && noWait) {
            throw CtlException.usage(
                    "--no-wait cannot be used with --install, which waits until the node has caught up",
                    "omit --no-wait; if you press Ctrl-C, continue later with raftkvctl op resume");
        }
    }

    private Plan plan(Invocation invocation, ClusterStatus status, String address) {
        List<String> steps = new ArrayList<>(List.of(
                "add " + id + " (" + address + ") as a " + (spare ? "spare" : "nonvoter"), "wait for it to catch up"));
        List<String> consequences = new ArrayList<>();
        placement(address).zoneWarning(status, Optional.empty()).ifPresent(consequences::add);
        if (nonvoter) {
            consequences.add(placement(address).describeResultingVoters(status));
        } else if (!status.isVoter(id)) {
            steps.add("promote it to voter");
            consequences.add(placement(address).describeResultingVoters(status));
        }
        return new Plan("Join " + id + " to " + invocation.context().name(), steps, consequences);
    }

    /** Waits for the node to catch up. The leader promotes it automatically, so this method only polls. */
    private String awaitCaughtUp(Invocation invocation) {
        Cluster cluster = invocation.cluster();
        Duration timeout = invocation.timeoutOr(TIMEOUT);
        try (ProgressBar progress = invocation.output().waiting("waiting for " + id + " to catch up");
                InterruptHook ignored = InterruptHook.withMessage(
                        invocation.output(),
                        () -> "interrupted: " + id + " was added, and joins automatically once it is running")) {
            if (!isRunning(cluster.status())) {
                invocation.warn(
                        id
                                + " was added but is unreachable; if it is configured for this cluster, start it now so that it can join");
            }
            cluster.timeouts()
                    .awaitCondition(
                            timeout,
                            () -> unmetCondition(invocation),
                            progress::note,
                            description -> CtlException.timeout(
                                    id + " joined, but did not catch up within " + HumanDuration.format(timeout),
                                    "the node continues to catch up; to wait for it: raftkvctl wait"
                                            + " --for=caught-up"));
            return cluster.status().require(id).suffrage();
        }
    }

    /** Waits for a node that has not started yet, or that has failed while it was catching up. */
    private ClusterStatus awaitRunning(Invocation invocation) {
        Cluster cluster = invocation.cluster();
        Duration timeout = invocation.timeoutOr(START_TIMEOUT);
        return cluster.requireStatus(
                timeout,
                this::isRunning,
                () -> CtlException.timeout(
                        id + " was added but did not respond within " + HumanDuration.format(timeout),
                        command(
                                "if the node's raft.join_addr names this cluster, start it and it joins automatically."
                                        + " To add a node before starting it, use --no-wait."
                                        + " If its host is lost or is not configured yet: raftkvctl remove %s,"
                                        + " and then join with --install",
                                id)));
    }

    private boolean isRunning(ClusterStatus status) {
        return status.node(id)
                .filter(node -> node.isUp() || node.answersLeader())
                .isPresent();
    }

    /**
     * Returns the unmet condition, if any. The node counts as making progress while the leader reports its membership
     * change as pending.
     */
    private Optional<UnmetCondition> unmetCondition(Invocation invocation) {
        ClusterStatus status = awaitRunning(invocation);
        new OldDataCheck(invocation, id).afterJoin(status);
        NodeStatus node = status.node(id).orElse(null);
        if (node != null && hasJoined(node)) {
            return Optional.empty();
        }
        boolean progressing = node != null && status.hasLeader() && node.isChanging();
        String description =
                node == null ? "not listed yet" : node.state() + (node.lag() == null ? "" : ", lag " + node.lag());
        return Optional.of(new UnmetCondition(description, progressing ? System.nanoTime() : Long.MIN_VALUE + 1));
    }

    /**
     * Returns whether the join is complete, relying on the leader's view if the node is unreachable from this machine.
     */
    private boolean hasJoined(NodeStatus node) {
        boolean caughtUp = (node.isUp() || node.answersLeader()) && node.isCaughtUp();
        return caughtUp && (nonvoter || node.isVoter());
    }
}
