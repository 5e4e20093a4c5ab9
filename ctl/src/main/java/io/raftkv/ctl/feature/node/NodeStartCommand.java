package io.raftkv.ctl.feature.node;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.Quorum;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ManagedNode;
import io.raftkv.ctl.base.cluster.NodeStarter;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.DataIdentity;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.ReinstalledMemberException;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.SetupCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl node start}, which starts a node and waits for it to catch up. */
@Command(
        name = "start",
        description = {
            "Start a node's service, and wait until the node has caught up.",
            "If the cluster has no quorum, the command waits only until the agent responds."
        },
        footer = {"raftkvctl node start node2"})
final class NodeStartCommand extends SetupCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @Mixin
    private NodeArgument node;

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        invocation.tolerateOtherCluster();
        NodeEntry entry = node.entry(invocation);
        ManagedNode managed = invocation.cluster().node(entry);
        HostService service = managed.service();
        service.startGuard().ifPresent(guard -> {
            throw guard.refusal(entry.id());
        });
        ServiceStatus before = service.status();
        boolean running = before.state() == ServiceState.RUNNING;
        if (running) {
            invocation.info("the service of " + node.id() + " is already running" + unresponsiveHint(invocation));
        } else {
            requireNoEmptyStore(invocation, managed);
            requireNoOtherStore(invocation, entry);
        }
        Plan plan = plan(invocation, entry, before).unless(running);
        return Change.of(invocation, plan, Consent.IF_PROTECTED, () -> start(invocation, managed, running));
    }

    private CommandReport start(Invocation invocation, ManagedNode managed, boolean running) {
        NodeStateWaiter waiter = new NodeStateWaiter(invocation, TIMEOUT);
        try (InterruptHook ignored = waiter.interruption()) {
            if (!running) {
                NodeStarter.startPrepared(managed, waiter.remaining());
            }
            ClusterStatus after = waiter.await(
                    node.id() + " to catch up",
                    node.id() + " has not caught up",
                    now -> hasCaughtUp(now) || isUpWithoutQuorum(now),
                    command("raftkvctl node logs %s", node.id()));
            if (!hasCaughtUp(after)) {
                invocation.warn("the cluster has no quorum: " + node.id() + " is reachable but cannot catch up yet");
            }
            return waiter.report(after, node.id(), managed.service().status());
        }
    }

    /** An empty store is what the first start of a manually configured cluster is meant to create. */
    private static void requireNoEmptyStore(Invocation invocation, ManagedNode node) {
        if (invocation.context().nodes().size() > 1) {
            NodeStarter.requireConfigured(node);
        }
        try {
            NodeStarter.requireNoEmptyStore(node);
        } catch (ReinstalledMemberException empty) {
            if (mayExist(invocation)) {
                throw empty;
            }
        }
    }

    private static void requireNoOtherStore(Invocation invocation, NodeEntry entry) {
        Optional<String> expected = invocation.expectedCluster();
        if (expected.isPresent()
                && DataIdentity.read(invocation.hosts().host(entry), entry.dataDirectory())
                        .isOtherStandaloneStore(expected.get())) {
            throw new ReinstalledMemberException(
                    entry.id(), "its data is a standalone store, and not that of cluster " + expected.get());
        }
    }

    /** Returns false only if the cluster has never responded to this machine, and no host has a member's data. */
    private static boolean mayExist(Invocation invocation) {
        Context context = invocation.context();
        return invocation.expectedCluster().isPresent()
                || invocation.clusterProbe().collect().verdict() != ClusterVerdict.UNREACHABLE
                || Parallel.map(
                                context.nodes(),
                                entry -> mayHaveData(invocation.cluster().node(entry)))
                        .contains(true);
    }

    private static boolean mayHaveData(ManagedNode node) {
        try {
            return node.hasMemberData();
        } catch (IOException | CtlException unknown) {
            return true;
        }
    }

    /**
     * Returns a hint if the agent does not respond. Waiting helps if it is replaying its log, but not if it is hung.
     */
    private String unresponsiveHint(Invocation invocation) {
        return invocation.cluster().status().isUp(node.id())
                ? ""
                : command(", but does not respond; if this continues: raftkvctl node restart %s", node.id());
    }

    /**
     * Returns whether the node responds but has no quorum to catch up with. Without a leader it knows only the members
     * in its last snapshot, so nodes listed only in the context are counted too.
     */
    private boolean isUpWithoutQuorum(ClusterStatus clusterStatus) {
        boolean responding = clusterStatus.node(node.id()).orElseThrow().isUp();
        long voting = clusterStatus.others(node.id(), NodeStatus::votes) + 1;
        long unknown =
                clusterStatus.hasLeader() ? 0 : clusterStatus.others(node.id(), other -> other.suffrage() == null);
        return responding && !new Quorum(clusterStatus.voters() + (int) unknown).isReachedBy(voting);
    }

    private boolean hasCaughtUp(ClusterStatus clusterStatus) {
        boolean leads = clusterStatus.leader().equals(node.id());
        return clusterStatus.hasLeader()
                && clusterStatus
                        .node(node.id())
                        .filter(each -> each.isUp() && !each.lacksLeader() && (leads || each.isCaughtUp()))
                        .isPresent();
    }

    private Plan plan(Invocation invocation, NodeEntry entry, ServiceStatus before) {
        List<String> steps = List.of(
                "start service " + entry.serviceName() + " (" + before.detail() + ") on "
                        + entry.ssh().orElse("this machine"),
                "wait until " + node.id() + " has caught up");
        return new Plan("Start " + node.id() + " of " + invocation.context().name(), steps, List.of());
    }
}
