package io.raftkv.ctl.node;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.NodeArgument;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.client.Deadline;
import io.raftkv.ctl.cluster.Cluster;
import io.raftkv.ctl.cluster.ClusterStatus;
import io.raftkv.ctl.cluster.HeldLease;
import io.raftkv.ctl.cluster.NodeStatus;
import io.raftkv.ctl.context.NodeEntry;
import io.raftkv.ctl.hosts.HostException;
import io.raftkv.ctl.hosts.HostException.HostProblem;
import io.raftkv.ctl.hosts.Service;
import io.raftkv.ctl.hosts.Service.ServiceStatus;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.Progress;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.StopRequest.Interruption;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What starting and stopping a node have in common: waiting for the cluster to reach a state. */
final class NodeChange {

    private final Invocation invocation;
    private final Deadline deadline;
    private final Duration timeout;

    private record Changed(String node, String service, String agent) {}

    /** @param usual how long it may take when the user does not say */
    NodeChange(Invocation invocation, Duration usual) {
        this.invocation = invocation;
        this.timeout = invocation.givenTimeout().orElse(usual);
        this.deadline = Deadline.in(timeout);
    }

    /** What Ctrl-C says, until closed: both changes can be repeated. */
    Interruption interruption() {
        return Interruption.tell(
                invocation.output(),
                () -> "interrupted: the change continues in the background; to wait for it, run the same"
                        + " command again");
    }

    Duration left() {
        return deadline.left();
    }

    /**
     * @param what is waited for
     * @param otherwise what is wrong when it does not come in time
     * @return the status in which {@code condition} holds
     */
    ClusterStatus await(String what, String otherwise, Predicate<ClusterStatus> condition, String remedy) {
        Cluster cluster = invocation.cluster();
        try (Progress progress = invocation.output().waiting("waiting for " + what)) {
            return cluster.patience()
                    .answer(
                            deadline.left(),
                            () -> {
                                ClusterStatus clusterStatus = cluster.status();
                                progress.note(clusterStatus.verdict().toString());
                                return Optional.of(clusterStatus).filter(condition);
                            },
                            () -> new CtlException(
                                    ExitCode.TIMEOUT, otherwise + " within " + HumanDuration.of(timeout), remedy));
        }
    }

    Report report(ClusterStatus clusterStatus, String id, ServiceStatus status) {
        NodeStatus node = clusterStatus.node(id).orElseThrow();
        return Report.of("NodeChange", new Changed(id, status.state().word(), node.state()))
                .line(id, "  service " + status.state().word(), "  agent " + node.state(), role(node))
                .name(id);
    }

    private static String role(NodeStatus node) {
        return node.isUp() ? "  " + node.role() : "";
    }

    /** {@code raftkvctl node start}. */
    @Command(
            name = "start",
            description = {
                "Start a node's service, and wait until the node has caught up.",
                "If the cluster has no quorum, the command waits only until the agent responds."
            },
            footer = {"raftkvctl node start node2"})
    static final class NodeStartCommand extends CtlCommand {
        private static final Duration TIMEOUT = Duration.ofMinutes(5);

        @Mixin
        private NodeArgument node;

        @Mixin
        private ChangeOptions change;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            NodeEntry entry = node.entry(invocation);
            Service service = invocation.hosts().service(entry);
            ServiceStatus before = service.status();
            if (before.state() == ServiceStatus.State.RUNNING) {
                invocation.say("the service of " + node.id() + " is already running" + silence(invocation));
            }
            if (!new Confirmation(invocation, change).permitsEveryday(plan(invocation, entry, before))) {
                return ExitCode.OK;
            }
            NodeChange procedure = new NodeChange(invocation, TIMEOUT);
            try (Interruption ignored = procedure.interruption()) {
                service.start(procedure.left());
                ClusterStatus after = procedure.await(
                        node.id() + " to catch up",
                        node.id() + " has not caught up",
                        now -> hasCaughtUp(now) || isAlone(now),
                        "raftkvctl node logs " + node.id());
                if (!hasCaughtUp(after)) {
                    invocation.warn(
                            "the cluster has no quorum: " + node.id() + " is reachable but cannot catch up yet");
                }
                invocation.print(procedure.report(after, node.id(), service.status()));
            }
            return ExitCode.OK;
        }

        /** Waiting is right while it replays its log, and useless once it hangs. */
        private String silence(Invocation invocation) {
            boolean answers = invocation
                    .survey()
                    .take()
                    .node(node.id())
                    .filter(NodeStatus::isUp)
                    .isPresent();
            return answers ? "" : ", but does not respond; if this continues: raftkvctl node restart " + node.id();
        }

        /**
         * It answers, and there is nobody to catch up with. Without a leader it knows only the members of its last snapshot,
         * so those count too that only the context names.
         */
        private boolean isAlone(ClusterStatus clusterStatus) {
            boolean answers = clusterStatus.node(node.id()).orElseThrow().isUp();
            long voting = clusterStatus.others(node.id(), NodeStatus::votes) + 1;
            long unknown =
                    clusterStatus.hasLeader() ? 0 : clusterStatus.others(node.id(), other -> other.suffrage() == null);
            return answers && !new Quorum(clusterStatus.voters() + (int) unknown).isReachedBy(voting);
        }

        private boolean hasCaughtUp(ClusterStatus clusterStatus) {
            boolean leads = clusterStatus.leader().equals(node.id());
            return clusterStatus.hasLeader()
                    && clusterStatus
                            .node(node.id())
                            .filter(each -> each.isUp() && (leads || each.isCaughtUp()))
                            .isPresent();
        }

        private Plan plan(Invocation invocation, NodeEntry entry, ServiceStatus before) {
            List<String> steps = new ArrayList<>();
            if (before.state() != ServiceStatus.State.RUNNING) {
                steps.add("start service " + entry.serviceName() + " (" + before.detail() + ") on "
                        + entry.ssh().orElse("this machine"));
            }
            steps.add("wait until " + node.id() + " has caught up");
            return new Plan("Start " + node.id() + " of " + invocation.context().name(), steps, List.of());
        }
    }

    /** {@code raftkvctl node stop}. */
    @Command(
            name = "stop",
            description = {
                "Stop a node's service.",
                "Waits until the node is down and another node is the leader. The node remains a member, and"
                        + " 'raftkvctl node start' brings it back. Exits with code 6 if stopping the node would"
                        + " cause an outage."
            },
            footer = {"raftkvctl node stop node2"})
    static final class NodeStopCommand extends CtlCommand {
        private static final Duration TIMEOUT = Duration.ofMinutes(2);
        private static final Duration PASSING_MAX = Duration.ofSeconds(5);
        private static final Duration LOOK = Duration.ofMillis(200);

        @Mixin
        private NodeArgument node;

        @Mixin
        private ChangeOptions change;

        @Option(names = "--accept-outage", description = "Stop the node even if that causes an outage.")
        private boolean acceptOutage;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            NodeEntry entry = node.entry(invocation);
            Service service = invocation.hosts().service(entry);
            ServiceStatus before = service.status();
            ClusterStatus clusterStatus = look(invocation);
            Optional<String> refusal = refusal(clusterStatus);
            boolean outage = refusal.isPresent();
            if (outage && !acceptOutage && !before.isDown()) {
                throw refused(refusal.get());
            }
            if (before.isDown()) {
                invocation.say("the service of " + node.id() + " is already down");
            }
            if (!new Confirmation(invocation, change).permits(plan(invocation, entry, clusterStatus, refusal))) {
                return ExitCode.OK;
            }
            NodeChange procedure = new NodeChange(invocation, TIMEOUT);
            try (Interruption ignored = procedure.interruption()) {
                if (outage || before.isDown()) { // perhaps there is nobody to give a lease
                    service.stop(procedure.left());
                } else {
                    stopAlone(invocation, service, procedure);
                }
                return awaitAndPrint(invocation, procedure, service, outage);
            }
        }

        /**
         * While nobody else changes the cluster; somebody may have stopped another node since the question was asked.
         */
        private void stopAlone(Invocation invocation, Service service, NodeChange procedure) {
            try (HeldLease held = HeldLease.take(invocation.client(), "node stop " + node.id())) {
                Optional<String> refusal = refusal(look(invocation));
                if (refusal.isPresent()) {
                    throw refused(refusal.get());
                }
                service.stop(procedure.left());
            }
        }

        /** Gives an election, or others that are behind, a moment to pass; whoever accepts the outage need not wait. */
        private ClusterStatus look(Invocation invocation) {
            Deadline deadline = Deadline.in(PASSING_MAX);
            while (true) {
                ClusterStatus clusterStatus = invocation.survey().take();
                if (acceptOutage || !QuorumGate.mayPass(clusterStatus, node.id()) || deadline.isOver()) {
                    return clusterStatus;
                }
                deadline.pause(LOOK);
            }
        }

        private Optional<String> refusal(ClusterStatus clusterStatus) {
            return clusterStatus.voters() == 0
                    ? Optional.of("no node returned the member list, so it is unknown whether the cluster"
                            + " would keep running without " + node.id())
                    : QuorumGate.refusal(clusterStatus, node.id());
        }

        private static CtlException refused(String refusal) {
            return new CtlException(
                    ExitCode.REFUSED,
                    refusal,
                    "bring the other nodes back first, or accept the outage: --accept-outage");
        }

        private ExitCode awaitAndPrint(Invocation invocation, NodeChange procedure, Service service, boolean outage) {
            ServiceStatus after = service.status();
            if (!after.isDown()) {
                throw new HostException(
                        HostProblem.SERVICE_FAILED,
                        node.id() + ": stopped, but its service is "
                                + after.state().word() + " again: " + after.detail(),
                        "check whether something else starts it");
            }
            ClusterStatus last = procedure.await(
                    node.id() + " to be down" + (outage ? "" : " and another node to be the leader"),
                    node.id() + " is stopped, but"
                            + (outage ? " another process responds at its address" : " no other node is the leader"),
                    now -> isDown(now) && (outage || now.hasLeader()),
                    "raftkvctl status");
            invocation.print(procedure.report(last, node.id(), after));
            return ExitCode.OK;
        }

        private boolean isDown(ClusterStatus clusterStatus) {
            return !clusterStatus.node(node.id()).orElseThrow().isUp();
        }

        private Plan plan(
                Invocation invocation, NodeEntry entry, ClusterStatus clusterStatus, Optional<String> refusal) {
            List<String> steps = new ArrayList<>();
            steps.add("stop service " + entry.serviceName() + " on "
                    + entry.ssh().orElse("this machine")
                    + (node.id().equals(clusterStatus.leader()) ? "; the node transfers leadership first" : ""));
            steps.add("wait until it is down" + (refusal.isPresent() ? "" : " and another node is the leader"));
            List<String> consequences = new ArrayList<>(List.of("the node remains a member and keeps its data"));
            refusal.filter(words -> acceptOutage).ifPresent(words -> consequences.add("OUTAGE ACCEPTED: " + words));
            return new Plan("Stop " + node.id() + " of " + invocation.context().name(), steps, consequences);
        }
    }
}
