package io.raftkv.ctl.base.cluster;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.node.DiskStats;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.RejoinAdvice;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Merges the responses of all nodes into a cluster status. */
final class ClusterStatusAssembler {
    private final Context context;
    private final List<NodeProbeResult> probes;
    private final Map<String, NodeProbeResult> byNode = new HashMap<>();
    private final Optional<NodeProbeResult> authoritativeProbe;
    private final Optional<List<NodeView>> loggedMembers;

    /** @param own selects the responses that may represent the context's cluster */
    ClusterStatusAssembler(Context context, List<NodeProbeResult> probes, Predicate<NodeProbeResult> own) {
        this.context = context;
        this.probes = probes;
        for (NodeProbeResult probe : probes) {
            probe.nodeId().filter(id -> !isImpostor(probe)).ifPresent(id -> byNode.put(id, probe));
        }
        authoritativeProbe = authoritativeProbe(own);
        loggedMembers = loggedMembers();
    }

    /** @param removals reads the removal records from an endpoint if the context lists nonmembers */
    ClusterStatus collect(Function<String, Map<String, ClusterRecord<HostRecord>>> removals) {
        Optional<StatsResponse> leaderStats = authoritativeProbe.flatMap(NodeProbeResult::stats);
        String leader = leaderStats
                .map(stats -> stats.raft().leader())
                .or(() -> authoritativeProbe.flatMap(NodeProbeResult::nodes).flatMap(ClusterStatusAssembler::leaderOf))
                .orElse("");
        Optional<Long> leaderApplied = Optional.ofNullable(byNode.get(leader))
                .flatMap(NodeProbeResult::stats)
                .map(stats -> stats.raft().appliedIndex());
        List<NodeStatus> probed = nodes(leaderApplied);
        ContextDrift drift = authoritativeProbe
                .map(probe -> drift(probe, probed, () -> removals.apply(probe.endpoint())))
                .orElse(ContextDrift.NONE);
        List<NodeStatus> nodes =
                probed.stream().filter(node -> !drift.explains(node)).toList();
        Optional<ClusterTag> tag = authoritativeProbe.flatMap(NodeProbeResult::tag);
        List<NodeStatus> counted = leader.isEmpty() && mayOmitMembers(nodes) ? List.of() : nodes;
        int voters = (int) counted.stream().filter(NodeStatus::isVoter).count();
        ClusterStatus undiagnosed = new ClusterStatus(
                context.name(),
                tag.map(ClusterTag::clusterId).orElse(null),
                tag.map(ClusterTag::epoch).orElse(null),
                ClusterVerdict.HEALTHY,
                leader,
                leaderStats.map(stats -> stats.raft().term()).orElse(null),
                voters,
                faultTolerance(new Quorum(voters), leader, counted),
                nodes,
                List.of(),
                drift,
                authoritativeProbe
                        .flatMap(NodeProbeResult::nodes)
                        .map(NodesResponse::placement)
                        .orElse(null));
        return ClusterHealthEvaluator.of(undiagnosed, authoritativeProbe.isPresent());
    }

    /** Returns whether a node that is down may be a voter, because the member list comes from a restarted node's old snapshot. */
    private boolean mayOmitMembers(List<NodeStatus> nodes) {
        return authoritativeProbe
                        .filter(probe -> !knowsMembership(probe) && !isFenced(probe))
                        .isPresent()
                && loggedMembers.isEmpty()
                && nodes.stream()
                        .anyMatch(node -> !node.isMember() && (!node.isUp() || node.isOut() || node.isStandalone()));
    }

    private ContextDrift drift(
            NodeProbeResult source, List<NodeStatus> nodes, Supplier<Map<String, ClusterRecord<HostRecord>>> removals) {
        if (isLeader(source)) {
            return new ContextDriftDetector(context, source, nodes, removals).detect();
        }
        if (!knowsMembership(source)) {
            return ContextDrift.NONE;
        }
        // A follower may have missed a node's return, so any sign of membership outweighs a recorded removal.
        Set<String> listed = probes.stream()
                .filter(probe -> probe.tag().equals(source.tag()) && knowsMembership(probe))
                .flatMap(probe -> probe.nodes().orElseThrow().nodes().stream())
                .map(NodeView::id)
                .collect(Collectors.toSet());
        List<NodeStatus> absent = nodes.stream()
                .filter(node -> (!node.isUp() || node.isOut()) && !listed.contains(node.id()))
                .toList();
        return new ContextDrift(
                new ContextDriftDetector(context, source, absent, removals).formerMembers(), List.of(), List.of());
    }

    /** Returns false for a fenced node, and for a restarted node that has not applied the log after its snapshot. */
    private static boolean knowsMembership(NodeProbeResult probe) {
        return probe.stats()
                        .filter(stats -> stats.raft().appliedIndex()
                                        > stats.snapshot().lastIndex()
                                || stats.raft().appliedIndex() >= stats.raft().lastIndex())
                        .isPresent()
                && !isFenced(probe);
    }

    private static boolean isFenced(NodeProbeResult probe) {
        return probe.health().map(HealthResponse::problems).orElse(List.of()).stream()
                .anyMatch(RejoinAdvice::isNeeded);
    }

    /**
     * Returns how many more voters may fail. The result is never negative while there is a leader, because a quorum
     * then exists even if some voters lag.
     */
    private static int faultTolerance(Quorum quorum, String leader, List<NodeStatus> nodes) {
        boolean hasLeader = nodes.stream().anyMatch(node -> node.id().equals(leader) && node.leads());
        return hasLeader
                ? Math.max(
                        0,
                        quorum.spare(nodes.stream().filter(NodeStatus::isAble).count()))
                : quorum.spare(nodes.stream().filter(NodeStatus::votes).count());
    }

    /**
     * Selects the authoritative response: the leader with the highest epoch and term, or else any node that responded.
     * Epochs of different clusters are unrelated, so a larger working cluster takes precedence.
     */
    private Optional<NodeProbeResult> authoritativeProbe(Predicate<NodeProbeResult> own) {
        return probes.stream()
                .filter(own)
                .filter(probe -> probe.failure().isEmpty() && !isImpostor(probe))
                .max(Comparator.comparingLong(this::workingClusterSize)
                        .thenComparingLong(
                                probe -> probe.tag().map(ClusterTag::epoch).orElse(0L))
                        .thenComparingLong(probe -> probes.stream()
                                .filter(other -> other.tag().equals(probe.tag()))
                                .count())
                        .thenComparing(ClusterStatusAssembler::isLeader)
                        .thenComparing(probe -> !isFenced(probe))
                        .thenComparingLong(probe ->
                                probe.stats().map(stats -> stats.raft().term()).orElse(0L))
                        .thenComparingLong(probe -> probe.stats()
                                .map(stats -> stats.raft().lastIndex())
                                .orElse(0L)));
    }

    /** Returns whether the agent is a cluster of its own, while another agent represents the context's cluster. */
    private boolean isImpostor(NodeProbeResult probe) {
        return probe.members().size() == 1
                && probe.nodeId().equals(Optional.of(probe.members().get(0).id()))
                && probe.logVoters().size() <= 1
                && probes.stream()
                        .filter(other ->
                                other.failure().isEmpty() && !other.clusterId().equals(probe.clusterId()))
                        .anyMatch(other -> (probe.isStandalone() && !other.isStandalone())
                                || other.logVoters().size() > 1
                                || other.members().stream()
                                        .anyMatch(member -> probe.endpoint().equals(member.http())));
    }

    /** Counts the responding nodes with this node's cluster ID. Returns 1 if they have neither a majority nor a leader. */
    private long workingClusterSize(NodeProbeResult probe) {

        List<NodeProbeResult> cluster = probes.stream()
                .filter(other -> other.clusterId().equals(probe.clusterId()))
                .toList();
        long members = cluster.stream()
                .mapToLong(other -> other.members().size())
                .max()
                .orElse(0);
        return 2L * cluster.size() > members || cluster.stream().anyMatch(ClusterStatusAssembler::isLeader)
                ? cluster.size()
                : 1;
    }

    /**
     * Returns whether the node is the leader. A leader that denies access to its stats still identifies itself in its
     * member list.
     */
    private static boolean isLeader(NodeProbeResult probe) {
        return probe.stats()
                .map(stats -> "Leader".equalsIgnoreCase(stats.raft().state()))
                .orElseGet(() -> probe.nodes()
                        .flatMap(ClusterStatusAssembler::leaderOf)
                        .filter(leader -> probe.nodeId().filter(leader::equals).isPresent())
                        .isPresent());
    }

    private static Optional<String> leaderOf(NodesResponse nodes) {
        return nodes.nodes().stream()
                .filter(node -> "leader".equals(node.role()))
                .map(NodeView::id)
                .findFirst();
    }

    private List<NodeStatus> nodes(Optional<Long> leaderApplied) {
        Map<String, NodeStatus> collected = new LinkedHashMap<>();
        for (NodeView member : members()) {
            collected.put(member.id(), status(member, leaderApplied));
        }
        for (NodeEntry entry : context.nodes()) {
            collected.computeIfAbsent(entry.id(), id -> nonMemberStatus(id, entry.http()));
        }
        for (NodeProbeResult probe : probes) {
            if (probe.nodeId().isPresent() && !isImpostor(probe)) {
                collected.computeIfAbsent(probe.nodeId().get(), id -> nonMemberStatus(id, probe.endpoint()));
            } else if (collected.values().stream()
                    .noneMatch(node -> probe.endpoint().equals(node.http()))) {
                collected.put(probe.endpoint(), nonMemberStatus(probe.endpoint(), probe.endpoint()));
            }
        }
        return List.copyOf(collected.values());
    }

    /** Returns the status of an agent that is not listed as a member or could not be queried. */
    private NodeStatus nonMemberStatus(String id, String http) {
        return status(new NodeView(id, null, null, http, null, null, null, null, null), Optional.empty());
    }

    private NodeStatus status(NodeView member, Optional<Long> leaderApplied) {
        Optional<NodeProbeResult> probe = Optional.ofNullable(byNode.get(member.id()))
                .or(() -> probes.stream()
                        .filter(each -> each.endpoint().equals(member.http()))
                        .findFirst()
                        .map(each -> member.suffrage() == null ? each : rejectOtherMember(each)));
        Optional<StatsResponse> stats = probe.flatMap(NodeProbeResult::stats);
        Optional<HealthResponse> health = probe.flatMap(NodeProbeResult::health);
        Long applied = stats.map(each -> each.raft().appliedIndex()).orElse(null);
        Long lag = applied != null && leaderApplied.isPresent()
                ? Long.valueOf(Math.max(0, leaderApplied.get() - applied))
                : member.lag();
        List<HealthProblem> problems =
                new ArrayList<>(health.map(HealthResponse::problems).orElse(List.of()));
        probe.flatMap(NodeProbeResult::failure)
                .ifPresent(reason -> problems.add(new HealthProblem("NO_ANSWER", reason)));
        probe.filter(each -> isImpostor(each)
                        || (each.isStandalone() && context.nodes().size() > 1))
                .ifPresent(each -> problems.add(new HealthProblem(NodeStatus.STANDALONE, "serves a store of its own")));
        return new NodeStatus(
                member.id(),
                role(member, stats),
                member.suffrage(),
                state(member, health, stats),
                stats.map(each -> each.node().version()).orElse(member.version()),
                applied,
                lag,
                stats.map(each -> each.wal().sizeBytes()).orElse(null),
                stats.map(each -> each.wal().segments()).orElse(null),
                stats.map(each -> usedPercent(each.disk())).orElse(null),
                stats.map(each -> each.disk().freeBytes()).orElse(null),
                stats.map(each -> each.disk().reserveBytes()).orElse(null),
                stats.map(each -> each.store().keyCount()).orElse(null),
                stats.map(each -> each.snapshot().lastIndex()).orElse(null),
                stats.map(each -> each.node().uptimeSeconds()).orElse(null),
                stats.map(each -> each.node().bootId()).orElse(null),
                stats.map(each -> each.node().draining()).orElse(null),
                votes(member, probe),
                respondsToLeader(member, health),
                member.address(),
                member.http(),
                probe.flatMap(NodeProbeResult::tag).map(ClusterTag::toString).orElse(null),
                problems,
                probe.flatMap(NodeProbeResult::refusal).orElse(null));
    }

    /** Fails a probe that reached another member, whose health must not be attributed to the intended member. */
    private NodeProbeResult rejectOtherMember(NodeProbeResult probe) {
        return probe.nodeId()
                .filter(id -> members().stream().anyMatch(member -> member.id().equals(id)))
                .map(id -> NodeProbeResult.failed(
                        probe.endpoint(),
                        "its URL " + probe.endpoint() + " leads to " + id + ", so its DNS record may be outdated",
                        null))
                .orElse(probe);
    }

    private List<NodeView> members() {
        return loggedMembers.orElseGet(
                () -> authoritativeProbe.map(NodeProbeResult::members).orElse(List.of()));
    }

    /**
     * Returns the members at the end of a restarted node's log, which it does not list until it has a leader. The log has
     * only Raft addresses, so the result is empty unless the node's list or the inventory identifies each of them.
     */
    private Optional<List<NodeView>> loggedMembers() {
        Optional<NodeProbeResult> restarted =
                authoritativeProbe.filter(probe -> !knowsMembership(probe) && !isFenced(probe) && !isLeader(probe));
        List<String> addresses = restarted.map(NodeProbeResult::logVoters).orElse(List.of());
        List<NodeView> voters = addresses.stream()
                .flatMap(address -> voterAt(address, restarted.orElseThrow()).stream())
                .toList();
        if (addresses.isEmpty() || voters.stream().map(NodeView::id).distinct().count() < addresses.size()) {
            return Optional.empty();
        }
        return Optional.of(Stream.concat(
                        voters.stream(),
                        restarted.orElseThrow().members().stream()
                                .filter(member ->
                                        !"Voter".equals(member.suffrage()) && !addresses.contains(member.address())))
                .toList());
    }

    private Optional<NodeView> voterAt(String address, NodeProbeResult source) {
        List<NodeView> onHost = context.nodes().stream()
                .filter(entry -> address.startsWith(Endpoint.parse(entry.http()).host() + ":"))
                .map(entry -> new NodeView(
                        entry.id(),
                        address,
                        "Voter",
                        Endpoint.parse(entry.http()).toString(),
                        null,
                        "unknown",
                        null,
                        null,
                        null))
                .toList();
        return source.members().stream()
                .filter(member ->
                        address.equals(member.address()) && "Voter".equals(member.suffrage()) && member.http() != null)
                .findFirst()
                .or(() -> onHost.size() == 1 ? Optional.of(onHost.get(0)) : Optional.empty());
    }

    /**
     * Returns whether the member can vote. A node that is fenced or in another epoch responds but does not vote. Agents
     * report this themselves. Leader contact is also required, because a voter may be partitioned.
     */
    private boolean votes(NodeView member, Optional<NodeProbeResult> probe) {
        Optional<HealthResponse> health = probe.flatMap(NodeProbeResult::health);
        Optional<ClusterTag> cluster = authoritativeProbe.flatMap(NodeProbeResult::tag);
        return "Voter".equals(member.suffrage())
                && health.filter(own -> !Boolean.FALSE.equals(own.votes())).isPresent()
                && respondsToLeader(member, health)
                && probe.flatMap(NodeProbeResult::tag).equals(cluster);
    }

    /**
     * Returns whether the member responds to the leader. A member's status reflects the view of the agent that lists
     * it, and only a leader reports a member as down.
     */
    private static boolean respondsToLeader(NodeView member, Optional<HealthResponse> health) {
        return "up".equals(member.status()) || !"down".equals(member.status()) && health.isPresent();
    }

    private static String role(NodeView member, Optional<StatsResponse> stats) {
        return stats.map(each -> each.raft().state().toLowerCase(Locale.ROOT))
                .orElse(member.role() == null ? "-" : member.role());
    }

    private String state(NodeView member, Optional<HealthResponse> health, Optional<StatsResponse> stats) {
        if (health.isEmpty()) {
            return "down";
        }
        if (member.suffrage() == null) {
            return isAwaitingQuorum(health.get()) ? "waiting" : "no member";
        }
        if ("promoting".equals(member.status()) || "joining".equals(member.status())) {
            return member.status();
        }
        if (!"healthy".equals(health.get().status())) {
            return "degraded";
        }
        return stats.map(each -> each.node().draining()).orElse(false) ? "drained" : "up";
    }

    /**
     * Returns whether an unlisted node may be a member. Agents list only committed membership changes, and after a
     * restart it takes a leader to establish which entries are committed.
     */
    private boolean isAwaitingQuorum(HealthResponse health) {
        return authoritativeProbe.filter(ClusterStatusAssembler::isLeader).isEmpty()
                && health.problems().stream().anyMatch(problem -> problem.code().equals(HealthProblem.NO_LEADER));
    }

    private static Integer usedPercent(DiskStats disk) {
        return disk.totalBytes() <= 0
                ? null
                : (int) Math.round(100.0 * (disk.totalBytes() - disk.freeBytes()) / disk.totalBytes());
    }
}
