package io.raftkv.ctl.feature.node;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.api.cluster.Placement;
import io.raftkv.ctl.base.cluster.Cluster;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.SetupCommand;
import io.raftkv.ctl.service.rolling.QuorumSafetyCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl node stop}, which stops a node's service. */
@Command(
        name = "stop",
        description = {
            "Stop a node's service.",
            "Waits until the node is down and another node is the leader. The node remains a member, and"
                    + " 'raftkvctl node start' brings it back. Exits with code 6 if stopping the node would"
                    + " cause an outage."
        },
        footer = {"raftkvctl node stop node2"})
final class NodeStopCommand extends SetupCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String SAFER_REMEDY = "bring the other nodes back first";
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(5);

    @Mixin
    private NodeArgument node;

    @Option(names = "--accept-outage", description = "Stop the node even if that causes an outage.")
    private boolean acceptOutage;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        NodeEntry entry = node.entry(invocation);
        HostService service = invocation.hosts().service(entry);
        ServiceStatus before = service.status();
        ClusterStatus clusterStatus = awaitSettledStatus(invocation.cluster());
        Optional<String> refusal = refusal(clusterStatus);
        boolean outage = refusal.isPresent();

        if (before.isDown()) {
            invocation.info("the service of " + node.id() + " is already down");
        }
        Plan plan = plan(invocation, entry, clusterStatus, refusal).unless(before.isDown());
        return Change.of(invocation, plan, Consent.ALWAYS, () -> stop(invocation, service, before, outage))
                .hazard(Hazard.OUTAGE, acceptOutage || before.isDown(), refusal, SAFER_REMEDY);
    }

    private CommandReport stop(Invocation invocation, HostService service, ServiceStatus before, boolean outage) {
        NodeStateWaiter waiter = new NodeStateWaiter(invocation, TIMEOUT);
        try (InterruptHook ignored = waiter.interruption()) {
            if (!before.isDown()) {
                if (outage) { // there may be no leader to grant a lease
                    service.stop(waiter.remaining());
                } else {
                    stopWithLease(invocation, service, waiter);
                }
            }
            return awaitDown(waiter, service, outage);
        }
    }

    /**
     * Stops the node under the operation lease. Quorum is rechecked because another node may have been stopped since
     * the prompt.
     */
    private void stopWithLease(Invocation invocation, HostService service, NodeStateWaiter waiter) {
        try (HeldLease held = takeLease(invocation)) {
            Optional<String> refusal = refusal(awaitSettledStatus(invocation.cluster()));
            if (refusal.isPresent()) {
                throw Hazard.OUTAGE.refusal(refusal.get(), SAFER_REMEDY);
            }
            service.stop(waiter.timeout()); // An unresponsive leader may have used up the deadline.
        }
    }

    /** Waits briefly for an election to finish or lagging nodes to catch up, unless the outage was accepted. */
    private ClusterStatus awaitSettledStatus(Cluster cluster) {
        return cluster.awaitStatus(
                SETTLE_TIMEOUT, now -> acceptOutage || !QuorumSafetyCheck.isTransient(now, node.id()));
    }

    /** Returns {@code null} if the lease is unavailable because this node, which would have to grant it, does not respond. */
    private HeldLease takeLease(Invocation invocation) {
        try {
            return invocation.takeLease("node stop " + node.id());
        } catch (CtlException e) {
            if (e.exitCode() == ExitCode.LOCKED
                    || e.exitCode() == ExitCode.ACCESS_DENIED
                    || e.exitCode() == ExitCode.REFUSED
                    || !invocation.clusterProbe().collect().isUnresponsiveLeader(node.id())) {
                throw e;
            }
            // No operation can acquire the lease now, and a follower knows whether one already has it.
            LeaseResponse lease = invocation
                    .agentOf(invocation.latestStatus().freshestMember().orElseThrow(() -> e))
                    .lease();
            if (lease.held() && !acceptOutage) {
                throw Hazard.OUTAGE.refusal(
                        ExitCode.LOCKED,
                        lease.holder() + " may be stopping another node: " + lease.operation(),
                        "wait until that operation has ended: raftkvctl op list");
            }
            return null;
        }
    }

    private Optional<String> refusal(ClusterStatus clusterStatus) {
        if (clusterStatus.isUnresponsiveLeader(node.id())) {
            return Optional.empty();
        }
        return clusterStatus.voters() == 0
                ? Optional.of("no node returned the current member list, so it is unknown whether the cluster"
                        + " would keep running without " + node.id())
                : QuorumSafetyCheck.rejectionReason(clusterStatus, node.id());
    }

    private CommandReport awaitDown(NodeStateWaiter waiter, HostService service, boolean outage) {
        ServiceStatus after = service.status();
        if (!after.isDown()) {
            throw new HostException(
                    HostProblem.SERVICE_FAILED,
                    node.id() + ": stopped, but its service is " + after.state().label() + " again: " + after.detail(),
                    "check whether something else starts it");
        }
        ClusterStatus last = waiter.await(
                node.id() + " to be down" + (outage ? "" : " and another node to be the leader"),
                node.id() + " is stopped, but"
                        + (outage ? " another process responds at its address" : " no other node is the leader"),
                now -> !now.isUp(node.id()) && (outage || now.hasLeader()),
                "raftkvctl status");
        return waiter.report(last, node.id(), after);
    }

    private Plan plan(Invocation invocation, NodeEntry entry, ClusterStatus clusterStatus, Optional<String> refusal) {
        List<String> steps = new ArrayList<>();
        steps.add("stop service " + entry.serviceName() + " on "
                + entry.ssh().orElse("this machine")
                + (clusterStatus.hasLeader() && node.id().equals(clusterStatus.leader())
                        ? "; the node transfers leadership first"
                        : ""));
        steps.add("wait until it is down" + (refusal.isPresent() ? "" : " and another node is the leader"));
        List<String> consequences = new ArrayList<>(List.of("the node remains a member and keeps its data"));
        Placement placement = clusterStatus.placementOrDefault();
        if (refusal.isEmpty()
                && clusterStatus.voterIds().contains(node.id())
                && !placement.spares().isEmpty()) {
            consequences.add("if it stays down for " + HumanDuration.formatMillis(placement.swapAfterMs())
                    + ", a spare takes over its vote, and it returns as a spare");
        }
        refusal.filter(reason -> acceptOutage).ifPresent(reason -> consequences.add(0, "OUTAGE ACCEPTED: " + reason));
        return new Plan("Stop " + node.id() + " of " + invocation.context().name(), steps, consequences);
    }
}
