package io.raftkv.ctl.feature.node;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.node.DrainResponse;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.rolling.NodeDrainer;
import io.raftkv.ctl.service.rolling.QuorumSafetyCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl node drain}, which takes a node out of service without stopping it. */
@Command(
        name = "drain",
        description = {
            "Take a node out of service without stopping it.",
            "The node transfers leadership, rejects new requests and finishes those in progress. It"
                    + " still votes and stores data.",
            "Exits with code 6 if no other node would serve clients, or 8 if draining does not finish"
                    + " within --timeout (default: 2m)."
        },
        footer = {"raftkvctl node drain node2 --timeout 5m"})
final class NodeDrainCommand extends SetupCommand {
    @Parameters(paramLabel = "ID", description = "Node ID.")
    private String id;

    @Option(names = "--accept-outage", description = "Drain the node even if no other node serves clients.")
    private boolean acceptOutage;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        Cluster cluster = invocation.cluster();
        ClusterStatus clusterStatus = cluster.status();
        NodeStatus node = clusterStatus.require(id);
        if (!node.isUp()) {
            throw CtlException.refused(
                    id + " " + node.describeOutage() + ", so it cannot be drained",
                    node.hasTimedOut() ? "raftkvctl status" : command("raftkvctl node start %s", id));
        }
        Optional<String> outageReason = outageReason(clusterStatus);

        boolean drained = node.isDraining() && !transfersLeadership(clusterStatus);
        Plan plan = plan(invocation, clusterStatus, outageReason).unless(drained);
        Change change =
                Change.of(invocation, plan, outageReason.isPresent() ? Consent.ALWAYS : Consent.IF_PROTECTED, () -> {
                    if (node.isDraining()) {
                        invocation.info(id + " is already drained, or is being drained");
                    }
                    return report(drain(invocation, cluster, outageReason.isEmpty() && !drained));
                });
        return change.hazard(
                Hazard.OUTAGE, acceptOutage, outageReason, "start or undrain another node first: raftkvctl status");
    }

    /** @param needsLease false for a drained node, and for an outage, during which there may be no leader to grant a lease */
    private DrainResponse drain(Invocation invocation, Cluster cluster, boolean needsLease) {
        NodeDrainer drain = new NodeDrainer(cluster, id, Set.of());
        String description = "drain " + id + " of " + invocation.context().name();
        try (InterruptHook ignored = InterruptHook.withMessage(
                        invocation.output(),
                        () -> command(
                                "interrupted; %s may remain drained until you run raftkvctl node undrain %s", id, id));
                ProgressBar progress = invocation.output().waiting(description)) {
            if (!needsLease) {
                return drain.run(progress::note);
            }
            try (HeldLease held = invocation.takeLease("node " + description)) {
                invocation.useLease(held);
                return drain.run(progress::note);
            } finally {
                invocation.clearLease();
            }
        }
    }

    /** Returns the reason that draining the node would cause an outage, if any. */
    private Optional<String> outageReason(ClusterStatus clusterStatus) {
        long serving = serving(clusterStatus);
        if (!clusterStatus.hasLeader()) {
            return Optional.of("there is no leader, so no other node could serve clients");
        }
        if (serving == 0) {
            return Optional.of("no other node serves clients");
        }
        boolean leads = clusterStatus.leader().equals(id);
        return leads && QuorumSafetyCheck.hasNoSuccessor(clusterStatus, id)
                ? Optional.of("no other voter can become leader: " + id
                        + " would remain the leader, and no client could write")
                : Optional.empty();
    }

    private boolean transfersLeadership(ClusterStatus clusterStatus) {
        return clusterStatus.leader().equals(id) && !QuorumSafetyCheck.hasNoSuccessor(clusterStatus, id);
    }

    private long serving(ClusterStatus clusterStatus) {
        return clusterStatus.nodes().stream()
                .filter(node -> !node.id().equals(id) && node.state().equals("up"))
                .count();
    }

    private Plan plan(Invocation invocation, ClusterStatus clusterStatus, Optional<String> outageReason) {
        List<String> steps = new ArrayList<>();
        if (transfersLeadership(clusterStatus)) {
            steps.add("transfer leadership to another voter");
        }
        steps.add(id + ": reject new requests from clients");
        steps.add("wait for the requests in progress to finish");
        List<String> consequences = new ArrayList<>();
        outageReason.ifPresent(reason -> consequences.add("OUTAGE ACCEPTED: " + reason));
        consequences.add(command(
                "the node still votes and stores data;"
                        + " it serves clients again after raftkvctl node undrain %s or a restart",
                id));
        consequences.add("nodes that will serve clients: " + serving(clusterStatus) + " of "
                + clusterStatus.nodes().size());
        if (clusterStatus.tolerates() == 0 && clusterStatus.voters() > 1) {
            consequences.add("the cluster tolerates no failure now: do not stop any node, not even a drained one");
        }
        return new Plan("Drain " + id + " of " + invocation.context().name(), steps, consequences);
    }

    private static CommandReport report(DrainResponse response) {
        return CommandReport.of("NodeDrain", response)
                .line(response.nodeId(), "  ", response.status(), "  ", NodeDrainer.describeRemaining(response))
                .name(response.nodeId());
    }
}
