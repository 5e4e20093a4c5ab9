package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Json;
import io.raftkv.api.StopCause;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementReason;
import io.raftkv.api.cluster.RemovedNode;
import io.raftkv.api.cluster.SwapWait;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.api.node.DiskStats;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.NodeStats;
import io.raftkv.api.node.RaftStats;
import io.raftkv.api.node.SnapshotStats;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.StoreStats;
import io.raftkv.api.node.WalStats;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.client.ExitReason;
import io.raftkv.ctl.base.client.TransportFailures;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.ProbeResponses;
import io.raftkv.ctl.base.cluster.SharedOperations;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.feature.doctor.ModelCluster.Work;
import io.raftkv.ctl.feature.doctor.ModelNode.Config;
import io.raftkv.ctl.feature.doctor.ModelNode.Data;
import io.raftkv.ctl.feature.doctor.ModelNode.Fault;
import io.raftkv.ctl.feature.doctor.ModelNode.Power;
import io.raftkv.ctl.feature.doctor.ModelNode.Role;
import io.raftkv.ctl.feature.doctor.ModelNode.Service;
import io.raftkv.ctl.feature.member.MembershipRules;
import io.raftkv.ctl.service.diagnosis.DiagnosedFinding;
import io.raftkv.ctl.service.diagnosis.Diagnosis;
import io.raftkv.ctl.service.diagnosis.FindingRole;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import io.raftkv.ctl.service.diagnosis.Situation;
import io.raftkv.ctl.service.diagnosis.UnfinishedOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Produces the responses of a {@link ModelCluster}'s agents and hosts, and passes them through the real diagnosis.
 *
 * @param unknownAt the node for which the {@code unknown} fact is missing
 */
record ModelObserver(ModelCluster cluster, Access access, Unknown unknown, String unknownAt) {
    enum Access {
        SSH,
        LOGIN_DENIED,
        CONTAINERS
    }

    enum Unknown {
        NOTHING,
        /** The host has not responded by the deadline. */
        HOST,
        /** The service's log cannot be read. */
        LOG,
        /** The script that collects the host's facts has failed. */
        HOST_FACTS,
        /** The agent denies access to its statistics, or is too old to report the newer ones. */
        STATS
    }

    private static final Operation RESTART =
            interrupted("restart", "Restart prod", Map.of(), "node2: restart", "node3: restart");

    /** Creating a context takes as long as a diagnosis. */
    private static final Map<String, Context> CONTEXTS = new ConcurrentHashMap<>();

    private static Operation interrupted(String kind, String title, Map<String, ?> parameters, String... steps) {
        return Operation.begin(new JournalRecord.Begun(
                        1,
                        "9f2c",
                        kind,
                        title,
                        "prod",
                        "prod",
                        null,
                        new OperatorIdentity("alice", null, "ops", null),
                        "",
                        0,
                        Json.mapper().valueToTree(parameters),
                        List.of(steps),
                        List.of(),
                        null,
                        null))
                .with(new JournalRecord.Intended(1, 0));
    }

    private boolean lacks(Unknown fact, ModelNode node) {
        return unknown == fact && unknownAt.equals(node.id);
    }

    private NodeEntry entry(ModelNode node) {
        return new NodeEntry(
                node.id,
                node.http(),
                Optional.of(node.id).filter(id -> access != Access.CONTAINERS),
                Optional.empty(),
                Optional.empty(),
                false);
    }

    ClusterStatus status() {
        ProbeResponses responses = new ProbeResponses();
        for (ModelNode node : cluster.nodes) {
            if (node.responds()) {
                respond(node, responses);
            } else if (node.power != Power.ON || (node.runs() && node.fault == Fault.HTTP_BLOCKED)) {
                responses.fail(node.http(), TransportFailures.CONNECT_TIMEOUT);
            } else {
                responses.fail(
                        node.http(),
                        (node.runs() && node.fault == Fault.HTTP_HUNG) || node.service == Service.FROZEN
                                ? TransportFailures.RESPONSE_TIMEOUT
                                : TransportFailures.REFUSED);
            }
        }
        return responses.status(CONTEXTS.computeIfAbsent(
                access + " " + cluster.nodes.size(),
                key -> Context.of("prod", List.of(cluster.last().http()))
                        .withNodes(cluster.nodes.stream().map(this::entry).toList())));
    }

    private void respond(ModelNode node, ProbeResponses responses) {
        boolean standalone = node.data == Data.STANDALONE;
        Optional<ModelNode> leader =
                standalone ? Optional.of(node) : cluster.leader().filter(each -> node.replicates());
        boolean leads = leader.equals(Optional.of(node));
        List<ModelNode> members = standalone ? List.of(node) : cluster.members();
        boolean outdated = node.restarted && !standalone;
        List<NodeView> views = (outdated ? cluster.nodes.subList(0, 1) : members)
                .stream()
                        .map(member -> new NodeView(
                                member.id,
                                member.address(),
                                standalone || member.role == Role.VOTER ? "Voter" : "Nonvoter",
                                member.http(),
                                leader.equals(Optional.of(member)) ? "leader" : "follower",
                                member == node || (leads && member.replicates())
                                        ? (member.role == Role.SUCCESSOR && !standalone ? "joining" : "up")
                                        : leads ? "down" : "unknown",
                                null,
                                leads && member.replicates() ? 0L : null,
                                "1.5.0"))
                        .toList();
        List<RemovedNode> removed = cluster.nodes.stream()
                .filter(each -> !each.member && !standalone && !outdated)
                .map(each -> new RemovedNode(each.id, each.http(), 1L))
                .toList();
        List<HealthProblem> problems = new ArrayList<>();
        if (!standalone && !node.replicates()) {
            problems.add(new HealthProblem(node.member ? HealthProblem.OLD_COPY : HealthProblem.REMOVED, "is fenced"));
        } else if (leader.isEmpty()) {
            problems.add(new HealthProblem(HealthProblem.NO_LEADER, "no leader"));
        }
        StatsResponse stats = new StatsResponse(
                new NodeStats(node.id, "1.5.0", "", 1, 60, "1", node.fault == Fault.DRAINED, standalone),
                new StoreStats(0, 0, 0, "", 0),
                null,
                new WalStats(0, 1, 1, 9, 0, 0, 0),
                new RaftStats(
                        leads ? "Leader" : "Follower",
                        leader.map(each -> each.id).orElse(""),
                        2,
                        9,
                        outdated ? 1 : 9,
                        9,
                        0,
                        views.size(),
                        0,
                        0,
                        members.stream()
                                .filter(each -> standalone || each.role == Role.VOTER)
                                .map(ModelNode::address)
                                .toList()),
                new SnapshotStats(1, 1, 0, 0),
                new DiskStats(900, 1000, 100));
        responses.respond(
                node.http(),
                new ClusterTag(standalone ? "standalone " + node.id : "cluster", 1),
                HealthResponse.of(
                        problems.isEmpty() ? "healthy" : "degraded", node.id, problems, standalone || node.votes()),
                new NodesResponse(views, views.size(), removed, standalone || outdated ? null : placement(leads)),
                Optional.of(stats).filter(each -> !lacks(Unknown.STATS, node)));
    }

    private Placement placement(boolean fromLeader) {
        if (cluster.nodes.size() <= 3) {
            return null;
        }
        List<String> spares =
                cluster.members(Role.SPARE).stream().map(node -> node.id).toList();
        Optional<VoterSwap> unfinished = cluster.members(Role.SUCCESSOR).stream()
                .flatMap(successor ->
                        spares.stream().map(voter -> new VoterSwap(voter, successor.id, null, false, null)))
                .findFirst();
        Optional<VoterSwap> finished = spares.stream()
                .filter(id -> id.compareTo("node4") < 0)
                .map(id -> new VoterSwap(id, "node4", 0L, false, null))
                .findFirst();
        PlacementReason reason = cluster.readySpare().isEmpty()
                ? PlacementReason.NO_READY_SPARE
                : cluster.work == Work.NONE ? PlacementReason.WAITING_PERIOD : PlacementReason.OPERATION;
        return new Placement(
                Map.of("node1", "a", "node2", "b", "node3", "c", "node4", "a", "node5", "c"),
                spares,
                List.of(),
                1,
                null,
                unfinished.or(() -> finished).orElse(null),
                cluster.vacancy()
                        .filter(any -> fromLeader)
                        .map(node -> new SwapWait(node.id, reason, 1, spares))
                        .orElse(null),
                null);
    }

    private HostInspection inspect(ModelNode node) {
        if (node.power != Power.ON || lacks(Unknown.HOST, node)) {
            return HostInspection.LATE;
        }
        if (access == Access.LOGIN_DENIED) {
            return new HostInspection(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of(new HostException(HostProblem.HOST_ACCESS_DENIED, "denied", null)));
        }
        Map<String, String> facts = new HashMap<>(Map.of(
                "free",
                node.fault == Fault.DISK_FULL ? "0" : "900",
                "NRestarts",
                node.service == Service.RESTARTING ? "5" : "0"));
        if (node.fault == Fault.UNMOUNTED) {
            facts.put("unmounted", "/etc/fstab /var/lib/raftkv");
        }
        HostFacts host = new HostFacts(facts, 0, 0, command -> command)
                .with("no_agent", node.config == Config.NOT_INSTALLED)
                .with("default_config", node.config == Config.PACKAGED)
                .with("no_member_data", node.data == Data.NONE || node.fault == Fault.UNMOUNTED)
                .with("joining", node.hasJoiningFile)
                .with("standalone_data", node.data == Data.STANDALONE)
                .with("responds_locally", node.runs() && node.fault == Fault.HTTP_BLOCKED);
        ServiceStatus service = switch (node.service) {
            case STOPPED -> new ServiceStatus(ServiceState.STOPPED, Optional.empty(), "inactive");
            case RESTARTING -> new ServiceStatus(ServiceState.STARTING, Optional.empty(), "auto-restart");
            case JOINING -> new ServiceStatus(ServiceState.STARTING, Optional.of(7L), "start");
            case RUNNING, FROZEN -> new ServiceStatus(ServiceState.RUNNING, Optional.of(7L), "active");
        };
        Optional<ExitReason> exit = node.crash()
                .or(() -> node.start(cluster.receivesRaftRequests(node)).cause())
                .filter(cause -> node.service == Service.RESTARTING)
                .map(cause -> new ExitReason(
                        cause,
                        "",
                        Optional.of(node.data == Data.COPIED ? "another" : node.id),
                        "exited",
                        Optional.empty()));
        return new HostInspection(
                Optional.of(new StartGuard(StartGuard.Purpose.JOIN, "9f2c")).filter(guard -> node.guarded),
                Optional.of(service).filter(each -> node.config != Config.NOT_INSTALLED),
                lacks(Unknown.LOG, node)
                        ? Optional.of(ExitReason.of(StopCause.UNKNOWN, "")).filter(each -> service.isDown())
                        : exit,
                Optional.of(host).filter(each -> !lacks(Unknown.HOST_FACTS, node)),
                Optional.of(new HostException(HostProblem.HOST_COMMAND_FAILED, "failed", null)));
    }

    /** Returns the findings that {@code doctor} prints, in order. */
    List<ClusterFinding> diagnose(ClusterStatus status) {
        Map<String, HostInspection> hosts = new TreeMap<>();
        List<NodeFacts> nodes = new ArrayList<>();
        for (NodeStatus node : status.nodes()) {
            Optional<HostInspection> host = Optional.of(node.id())
                    .filter(id -> access != Access.CONTAINERS)
                    .map(id -> inspect(cluster.node(id)));
            host.ifPresent(each -> hosts.put(node.id(), each));
            nodes.add(new NodeFacts(
                    node,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    host.flatMap(HostInspection::service),
                    host.flatMap(HostInspection::exitReason),
                    host.flatMap(HostInspection::facts)));
        }
        ClusterFacts facts = new ClusterFacts(status, nodes, Optional.empty(), List.of(), hosts, List.of());
        List<ClusterFinding> findings = new AvailabilityChecks(facts)
                .findings().stream().map(DoctorFinding::finding).toList();
        return printed(Diagnosis.of(situation(status, facts.hostAccess(), findings), findings));
    }

    /** Returns the findings that {@code status} and {@code health} print, which connect to no host. */
    List<ClusterFinding> diagnoseWithoutHosts(ClusterStatus status) {
        Map<String, HostAccess> hosts = new TreeMap<>();
        if (access != Access.CONTAINERS) {
            cluster.nodes.forEach(node -> hosts.put(node.id, HostAccess.NOT_CHECKED));
        }
        return printed(Diagnosis.ofStatus(situation(status, hosts, status.findings())));
    }

    private Situation situation(ClusterStatus status, Map<String, HostAccess> hosts, List<ClusterFinding> findings) {
        return new Situation(status, hosts, operations(new Situation(status, hosts, List.of()), findings));
    }

    private static List<ClusterFinding> printed(List<DiagnosedFinding> diagnosis) {
        return diagnosis.stream()
                .filter(each -> each.role() != FindingRole.SYMPTOM)
                .map(DiagnosedFinding::finding)
                .toList();
    }

    /** Returns whether the outdated record in a restarted node's snapshot reaches the diagnosis. */
    private boolean reportsEndedRestart(ClusterStatus status) {
        SharedOperations inSnapshot = new SharedOperations(List.of(RESTART), List.of());
        return cluster.snapshotsShowRestart
                && status.freshestMember()
                        .filter(member ->
                                cluster.node(member.id()).restarted && cluster.node(member.id()).data == Data.INTACT)
                        .flatMap(member ->
                                inSnapshot.asReportedBy(member, status).copyOf(RESTART))
                        .isPresent();
    }

    private List<UnfinishedOperation> operations(Situation situation, List<ClusterFinding> findings) {
        if (cluster.work == Work.NONE && !reportsEndedRestart(situation.status())) {
            return List.of();
        }
        ModelNode last = cluster.last();
        boolean rebuilds = cluster.work == Work.REBUILD;
        Operation operation = rebuilds
                ? interrupted(
                        "membership",
                        "Rebuild " + last.id + " of prod",
                        MembershipParameters.rebuild(last.id),
                        "set aside",
                        "remove",
                        "join")
                : RESTART;
        KnownOperation known = new KnownOperation(operation, operation.state(cluster.work == Work.RUNNING), true);
        Remedy remedy = UnfinishedOperation.remedy(
                known,
                situation,
                findings,
                ActionKind.RESUME.on(known.id()),
                lost -> lost.isEmpty()
                        ? Optional.empty()
                        : rebuilds
                                ? MembershipRules.rebuildWithout(operation, entry(last), situation.status(), lost)
                                : Optional.of(ActionKind.ABANDON.on(known.id())),
                List.of());
        return List.of(UnfinishedOperation.of(known, situation.status(), remedy));
    }
}
