package io.raftkv.ctl.feature.restore.quorum;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.RemovedNode;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.EpochConflict;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.RemoteFile;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.restore.epoch.HostState;
import io.raftkv.ctl.feature.restore.epoch.KnownMember;
import io.raftkv.ctl.feature.restore.epoch.OfflineRecoveryRunner;
import io.raftkv.ctl.feature.restore.epoch.Survivor;
import io.raftkv.ctl.feature.restore.epoch.SurvivorHealth;
import io.raftkv.ctl.feature.restore.epoch.SurvivorLogExtent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the survivors of a cluster without quorum by querying agents and hosts and reading the files of stopped nodes.
 */
final class SurvivorProbe {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(2500);
    /** Several default election timeouts. A node that follows a leader for longer is still receiving its heartbeats. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration INTERVAL = Duration.ofMillis(500);
    /** The state of a nonvoter in {@code /stats}. A nonvoter is a valid survivor. */
    private static final String LEARNER = "Learner";

    private static final List<String> FILES_GONE = List.of(HealthProblem.FILES_DELETED, HealthProblem.FILES_MISSING);

    private final Invocation invocation;
    private final Context context;
    private final Optional<Long> keptEpoch;

    /** @param keptEpoch the epoch that the operator has declared the real one */
    SurvivorProbe(Invocation invocation, Optional<Long> keptEpoch) {
        this.keptEpoch = keptEpoch;
        this.invocation = invocation;
        this.context = invocation.context();
    }

    private record ProbeResult(Optional<Survivor> survivor, boolean runs, String gone, boolean reachable) {
        static ProbeResult of(Survivor survivor, boolean runs) {
            return new ProbeResult(Optional.of(survivor), runs, null, true);
        }

        static ProbeResult gone(String reason) {
            return new ProbeResult(Optional.empty(), false, reason, true);
        }

        static ProbeResult unreachable(String reason) {
            return new ProbeResult(Optional.empty(), false, reason, false);
        }
    }

    /** Thrown for a condition that may clear within seconds. */
    private static final class NotSettledException extends CtlException {
        private static final long serialVersionUID = 1L;

        NotSettledException(ExitCode code, String problem, String remedy) {
            super(code, problem, remedy);
        }
    }

    /**
     * Builds the error for a leader that is unreachable from this machine. If other nodes keep following it, it still
     * has quorum.
     */
    private static NotSettledException leaderFollowed(String subject, String leader) {
        return new NotSettledException(
                ExitCode.REFUSED,
                subject + " " + leader
                        + ", which is unreachable from this machine. If the nodes can still reach that leader,"
                        + " quorum is not lost",
                "if the leader has failed, the nodes will detect it shortly; then run this command again");
    }

    /**
     * Probes the nodes, waiting until they stop following a leader that has just failed and until starting services
     * respond or fail.
     *
     * @throws CtlException if there is a leader, because quorum is then not lost
     */
    SurvivorProbeResult probe() {
        Deadline deadline = Deadline.in(invocation
                .explicitTimeout()
                .filter(given -> given.compareTo(SETTLE_TIMEOUT) < 0)
                .orElse(SETTLE_TIMEOUT));
        while (true) {
            boolean canRetry = !deadline.isExpired();
            try {
                return probeOnce(canRetry);
            } catch (NotSettledException e) {
                if (!canRetry) {
                    throw e;
                }
                deadline.pause(INTERVAL);
            }
        }
    }

    /**
     * Probes the nodes once.
     *
     * @param canRetry whether there is time left to retry
     */
    private SurvivorProbeResult probeOnce(boolean canRetry) {
        if (context.nodes().isEmpty()) {
            throw CtlException.usage(
                    "context " + context.name() + " has no nodes, so their hosts cannot be reached",
                    command("raftkvctl context add %s --replace", context.name())
                            + " --node id=node1,http=http://node1:8080,ssh=node1, with one --node for each node");
        }
        ClusterStatus clusterStatus = invocation.clusterProbe().collect();
        keptEpoch.ifPresent(kept -> requireHigherEpochsStopped(clusterStatus, kept));
        boolean suspended = isKeptAgainstHigherEpoch(clusterStatus, clusterStatus.leader());
        if (clusterStatus.hasLeader() && !suspended) {
            throw CtlException.refused(
                    clusterStatus.leader() + " is the leader of " + context.name()
                            + ": the cluster has quorum and does not need recovery",
                    "raftkvctl status; to remove a failed node: raftkvctl remove ID");
        }
        if (!clusterStatus.leader().isEmpty() && !suspended) {
            throw leaderFollowed("the agents of " + context.name() + " follow", clusterStatus.leader());
        }
        clusterStatus
                .nodes()
                .forEach(node -> node.requireResponsiveDisk("power off the host and treat the node as lost"));
        List<ProbeResult> results = Parallel.map(context.nodes(), node -> nodeResult(node, clusterStatus, canRetry));
        List<Survivor> survivors = new ArrayList<>();
        List<String> running = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        Map<String, String> gone = new LinkedHashMap<>();
        for (int i = 0; i < results.size(); i++) {
            String id = context.nodes().get(i).id();
            ProbeResult nodeResult = results.get(i);
            nodeResult.survivor().ifPresent(survivors::add);
            if (nodeResult.runs()) {
                running.add(id);
            }
            if (!nodeResult.reachable()) {
                unreachable.add(id);
            }
            if (nodeResult.gone() != null) {
                gone.put(id, nodeResult.gone());
            }
        }
        for (Survivor impostor :
                survivors.stream().filter(each -> isImpostor(each, survivors)).toList()) {
            survivors.remove(impostor);
            gone.put(impostor.node(), "its data belongs to a store of its own, as after a reinstallation");
        }
        keptEpoch.ifPresent(kept -> survivors.replaceAll(each -> each.keeping(kept)));
        if (!running.isEmpty()) {
            // Agents do not report their last entry's term, so terms that were read from files cannot be compared.
            survivors.replaceAll(SurvivorProbe::withoutTerm);
        }
        return new SurvivorProbeResult(
                survivors, running, gone, unreachable, members(survivors, clusterStatus), keptEpoch);
    }

    /** The operator must stop these agents, because they may be serving the real cluster's clients. */
    private static void requireHigherEpochsStopped(ClusterStatus status, long keptEpoch) {
        for (NodeStatus node : status.nodes()) {
            if (node.isUp() && node.epoch() > keptEpoch) {
                throw CtlException.refused(
                        "an agent of epoch " + node.epoch() + " is still running at " + node.http(),
                        "if epoch " + keptEpoch + " is the real one, stop that agent and run this command again");
            }
        }
    }

    private boolean isKeptAgainstHigherEpoch(ClusterStatus status, String node) {
        return keptEpoch.isPresent()
                && status.node(node)
                        .flatMap(each -> EpochConflict.reportIn(each.problems()))
                        .isPresent();
    }

    /** Returns the membership known to the survivor with the newest data, or else to the responding agents. */
    private List<KnownMember> members(List<Survivor> survivors, ClusterStatus clusterStatus) {
        return survivors.stream()
                .filter(each -> !each.members().isEmpty())
                .max(Comparator.comparingLong(Survivor::epoch)
                        .thenComparingLong(each -> each.extent().term())
                        .thenComparingLong(each -> each.extent().index()))
                .map(Survivor::members)
                .orElseGet(() -> membersOf(clusterStatus));
    }

    /** Returns the members that agents report, falling back to the inventory until files are read. */
    private List<KnownMember> membersOf(ClusterStatus clusterStatus) {
        List<KnownMember> reported = clusterStatus.members().stream()
                .map(node -> new KnownMember(node.id(), node.isVoter()))
                .toList();
        return reported.isEmpty()
                ? context.nodes().stream()
                        .map(node -> new KnownMember(node.id(), true))
                        .toList()
                : reported;
    }

    /**
     * Adds the inventory's nodes until files are read. An agent reports the membership as of its last known committed
     * entry, so after a restart without a leader it may know only itself.
     */
    private List<KnownMember> withInventory(List<KnownMember> reported) {
        List<KnownMember> members = new ArrayList<>(reported);
        context.nodes().stream()
                .map(NodeEntry::id)
                .filter(id ->
                        reported.stream().noneMatch(member -> member.name().equals(id)))
                .forEach(id -> members.add(new KnownMember(id, true)));
        return members;
    }

    private ProbeResult nodeResult(NodeEntry node, ClusterStatus clusterStatus, boolean canRetry) {
        Optional<NodeStatus> responding = clusterStatus.node(node.id()).filter(NodeStatus::isUp);
        HostService service = invocation.hosts().service(node);
        boolean starting = false;
        try {
            ServiceStatus status = service.status();
            starting = status.state() == ServiceState.STARTING;
            if (status.isDown() || status.isAwaitingRestart()) {
                return new OfflineRecoveryRunner(invocation, node)
                        .read(keptEpoch.isPresent())
                        .map(survivor -> ProbeResult.of(survivor, !status.isDown()))
                        .orElseGet(() -> ProbeResult.gone("there is no data in " + node.dataDirectory()));
            }
        } catch (CtlException e) {
            // An agent that rejects its data is restarted repeatedly, and locks the directory each time.
            boolean startedMeanwhile = starting && e.exitCode() == ExitCode.LOCKED;
            if (responding.isEmpty() && isUnreachable(e)) {
                return ProbeResult.unreachable(e.getMessage());
            }
            if (responding.isEmpty()
                    && e instanceof HostException failure
                    && failure.problem() == HostProblem.SERVICE_UNKNOWN
                    && HostState.read(invocation.hosts(), node).epoch() == 0) {
                return ProbeResult.gone("its host has neither the service nor data");
            }
            if (!startedMeanwhile) {
                throw e;
            }
        }
        if (starting && responding.isEmpty() && isWaitingToJoin(node)) {
            return ProbeResult.gone("it has no data, and its agent is waiting to join");
        }
        if (starting && responding.isEmpty() && canRetry) {
            throw new NotSettledException(
                    ExitCode.TIMEOUT, node.id() + " is starting", command("raftkvctl node logs %s", node.id()));
        }
        if (responding.isPresent() && responding.get().cluster() == null) {
            return ProbeResult.gone("its agent is running, but belongs to no cluster");
        }
        return ProbeResult.of(reported(node, clusterStatus), true);
    }

    /** Such an agent locks its directory, and neither responds nor exits until there is a leader. */
    private boolean isWaitingToJoin(NodeEntry node) {
        return HostState.read(invocation.hosts(), node).epoch() == 0
                && new RemoteFile(
                                invocation.hosts().host(node),
                                node.dataDirectory().resolve("joining").toString())
                        .bytesIfExists()
                        .isPresent();
    }

    /**
     * Returns whether the host is unreachable. A rejected login does not count, because it only needs the right key.
     */
    private static boolean isUnreachable(CtlException e) {
        return e.exitCode() == ExitCode.UNREACHABLE || e.exitCode() == ExitCode.TIMEOUT;
    }

    /**
     * Builds a survivor from a running agent's report. An unresponsive agent can still be stopped to read its files.
     */
    private Survivor reported(NodeEntry node, ClusterStatus clusterStatus) {
        String cluster = null;
        long epoch = 0;
        SurvivorLogExtent extent = SurvivorLogExtent.reported(0, 0);
        List<KnownMember> members = withInventory(membersOf(clusterStatus));
        String leader = "";
        Optional<String> fenceReason = Optional.empty();
        long higherEpoch = 0;
        boolean deleted = false;
        try {
            AgentClient agent = invocation.client().at(node.http()).withTimeout(RESPONSE_TIMEOUT);
            StatsResponse stats = agent.stats();
            leader = stats.raft().leader();
            cluster = stats.node().clusterId();
            epoch = stats.node().epoch();
            extent = SurvivorLogExtent.reported(
                    stats.raft().lastIndex(), stats.raft().commitIndex());
            if (stats.raft().commitIndex() >= stats.raft().lastIndex()) {
                members = membersOf(clusterStatus);
            } else if (stats.raft().commitIndex() > stats.snapshot().lastIndex()) {
                // The agent has had a leader since it started, so its list of removed nodes is current.
                List<String> removed =
                        agent.nodes().removed().stream().map(RemovedNode::id).toList();
                members = members.stream()
                        .filter(member -> !removed.contains(member.name()))
                        .toList();
            }
            HealthResponse reportedHealth = agent.health();
            deleted =
                    reportedHealth.problems().stream().map(HealthProblem::code).anyMatch(FILES_GONE::contains);

            higherEpoch = EpochConflict.reportIn(reportedHealth.problems())
                    .map(report -> Long.parseLong(report.details().getOrDefault("epoch", "0")))
                    .orElse(0L);
            fenceReason =
                    keptEpoch.isPresent() && higherEpoch > 0 ? Optional.empty() : fenceReason(reportedHealth, stats);
        } catch (CtlException noStats) {
            // The node counts as empty until its files are read.
        }
        if (leader != null && !leader.isEmpty() && !isKeptAgainstHigherEpoch(clusterStatus, node.id())) {
            throw leaderFollowed(node.id() + " follows", leader);
        }

        SurvivorHealth health = fenceReason.isEmpty() ? SurvivorHealth.WHOLE : SurvivorHealth.UNUSABLE;
        if (deleted) {
            health = fenceReason.isEmpty() ? SurvivorHealth.DELETED_BUT_VOTING : SurvivorHealth.DELETED;
            fenceReason = Optional.of("its files were deleted, so stopping its agent destroys its copy of the data");
        }
        return new Survivor(node.id(), cluster, epoch, extent, health, higherEpoch, fenceReason.orElse(null), members);
    }

    /**
     * Returns the reason why a running node will never vote again, such as a stale data directory. Such a node responds
     * but cannot help elect a leader. The agent's suggested remedy is omitted, because this command is itself a remedy.
     */
    private static Optional<String> fenceReason(HealthResponse health, StatsResponse stats) {
        boolean votes = !Boolean.FALSE.equals(health.votes());
        return votes || stats.raft().state().equals(LEARNER)
                ? Optional.empty()
                : Optional.of(health.problems().stream()
                        .findFirst()
                        .map(HealthProblem::message)
                        .orElse("it does not vote"));
    }

    private static Survivor withoutTerm(Survivor survivor) {
        SurvivorLogExtent reported = SurvivorLogExtent.reported(
                survivor.extent().index(), survivor.extent().committed());
        return new Survivor(
                survivor.node(),
                survivor.clusterId(),
                survivor.epoch(),
                reported,
                survivor.health(),
                survivor.higherEpoch(),
                survivor.problem(),
                survivor.members());
    }

    /** Returns whether the node is a cluster of its own, although another cluster's survivor has it as a member. */
    static boolean isImpostor(Survivor node, List<Survivor> survivors) {
        return node.members().size() == 1
                && survivors.stream()
                        .anyMatch(other -> !Objects.equals(other.clusterId(), node.clusterId())
                                && other.members().size() > 1
                                && other.members().stream()
                                        .anyMatch(member -> member.name().equals(node.node())));
    }
}
