package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.FormerMember;
import io.raftkv.ctl.base.cluster.LeaseAdminClient;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.SharedOperations;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import io.raftkv.ctl.service.diagnosis.OperationScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Collects {@link ClusterFacts} from all agents and hosts concurrently.
 *
 * @param only the node to check, or empty for all nodes
 * @param usesHosts whether to check the hosts too
 */
record FactCollector(Invocation invocation, TimedCollector collector, Optional<String> only, boolean usesHosts) {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    /** The time between the two metrics samples from which recent rates are computed. */
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(1500);

    /** The part of the deadline that is kept for the checks that depend on the facts. */
    private static final Duration RESERVE = Duration.ofSeconds(2);

    private static final HostResult LATE_HOST = new HostResult(HostInspection.LATE, SharedOperations.NONE);

    private record AgentFacts(
            Optional<MetricsSample> metrics, Optional<MetricsSample> recent, Optional<ConfigResponse> config) {
        static final AgentFacts NONE = new AgentFacts(Optional.empty(), Optional.empty(), Optional.empty());

        NodeFacts with(NodeStatus node, Map<String, HostInspection> hosts) {
            Optional<HostInspection> host = Optional.ofNullable(hosts.get(node.id()));
            return new NodeFacts(
                    node,
                    metrics,
                    recent,
                    config,
                    host.flatMap(HostInspection::service),
                    host.flatMap(HostInspection::exitReason),
                    host.flatMap(HostInspection::facts));
        }
    }

    private record HostResult(HostInspection inspection, SharedOperations records) {}

    ClusterFacts collect(ClusterStatus status) {
        Deadline by = Deadline.in(collector.deadline().remaining().minus(RESERVE));
        List<NodeStatus> nodes = status.nodes().stream()
                .filter(node -> only.isEmpty() || only.get().equals(node.id()))
                .toList();
        List<Supplier<AgentFacts>> agents = nodes.stream()
                .map(node -> TimedCollector.start(by, () -> lateAgent(node), () -> query(node)))
                .toList();
        Map<String, Supplier<HostResult>> inspections = startInspections(status, nodes, by);
        Supplier<Optional<LeaseResponse>> lease = collector.start(
                "the operation lease",
                Optional.empty(),
                () -> BestEffort.find(() -> LeaseAdminClient.readActive(invocation.client())));
        OperationCatalog catalog = new OperationCatalog(invocation);
        SharedOperations shared = collector
                .start("the cluster's operation records", Optional.<SharedOperations>empty(), catalog::readCluster)
                .get()
                .orElse(SharedOperations.NONE);

        Map<String, HostInspection> hosts = new TreeMap<>();
        List<KnownOperation> operations =
                catalog.withJournals(await(inspections, hosts).mergedWith(shared));
        List<NodeFacts> facts = IntStream.range(0, nodes.size())
                .mapToObj(i -> agents.get(i).get().with(nodes.get(i), hosts))
                .toList();
        List<String> skipped = skippedHosts(hosts);
        await(startInspections(status, awaitingRebuild(status, operations), by), hosts);
        return new ClusterFacts(status, facts, lease.get(), skipped, hosts, operations);
    }

    private Map<String, Supplier<HostResult>> startInspections(
            ClusterStatus status, List<NodeStatus> nodes, Deadline by) {
        Map<String, Supplier<HostResult>> inspections = new TreeMap<>();
        for (NodeStatus node : nodes) {
            Optional<NodeEntry> entry = invocation.context().node(node.id());
            if (usesHosts && entry.isPresent() && !status.drift().hasMoved(node.id())) {
                inspections.put(
                        node.id(), TimedCollector.start(by, () -> LATE_HOST, () -> inspect(entry.get(), node, status)));
            }
        }
        return inspections;
    }

    private HostResult inspect(NodeEntry entry, NodeStatus node, ClusterStatus status) {
        HostInspection host = HostInspection.of(invocation, entry, node, raftHostNames(status));
        if (host.access() != HostAccess.AVAILABLE) {
            return new HostResult(host, SharedOperations.NONE);
        }
        return new HostResult(host, new OperationCatalog(invocation).readHosts(List.of(entry)));
    }

    /** Omits the members that are down, because a lost host's name may have been deleted with the host. */
    private static List<String> raftHostNames(ClusterStatus status) {
        return status.members().stream()
                .filter(member -> member.isUp() && member.address() != null)
                .map(member -> Endpoint.parse(member.address()).host())
                .filter(host -> !host.startsWith("[")) // an IPv6 address
                .distinct()
                .toList();
    }

    /** Adds the inspections' results to {@code hosts}, and returns the operation records that those hosts keep. */
    private static SharedOperations await(
            Map<String, Supplier<HostResult>> inspections, Map<String, HostInspection> hosts) {
        SharedOperations records = SharedOperations.NONE;
        for (Map.Entry<String, Supplier<HostResult>> each : inspections.entrySet()) {
            HostResult result = each.getValue().get();
            hosts.put(each.getKey(), result.inspection());
            records = records.mergedWith(result.records());
        }
        return records;
    }

    /** Omits a host whose key has changed, because that has its own finding. */
    private static List<String> skippedHosts(Map<String, HostInspection> hosts) {
        List<String> skipped = new ArrayList<>();
        hosts.forEach((id, host) -> {
            if (host.failure().isPresent() && host.changedKey().isEmpty()) {
                skipped.add(id + ": host checks were skipped: "
                        + host.failure().get().getMessage().replace(id + ": ", ""));
            }
        });
        return skipped;
    }

    /** Returns the former members whose hosts may still be waiting for their data. */
    private List<NodeStatus> awaitingRebuild(ClusterStatus status, List<KnownOperation> operations) {
        return status.drift().removed().stream()
                .filter(former -> only.isEmpty() && awaitsRebuild(former.id(), operations))
                .map(FormerMember::node)
                .toList();
    }

    /** Returns whether the newest operation on the node's data is a rebuild that has not been completed. */
    private static boolean awaitsRebuild(String node, List<KnownOperation> newestFirst) {
        for (KnownOperation known : newestFirst) {
            OperationScope scope = OperationScope.of(known);
            if (scope.replacesDataOf(node)) {
                return scope.rebuilds(node) && known.state() != OperationState.DONE;
            }
        }
        return false;
    }

    private AgentFacts query(NodeStatus node) {
        if (!node.isUp() || node.http() == null) {
            return AgentFacts.NONE;
        }
        AgentClient agent = invocation.agentOf(node).withTimeout(RESPONSE_TIMEOUT);
        Optional<MetricsSample> first = BestEffort.get(() -> MetricsSample.parse(agent.metrics()));
        Deadline next = Deadline.in(first.isPresent() ? SAMPLE_INTERVAL : Duration.ZERO);
        Optional<ConfigResponse> config = BestEffort.get(agent::config);
        next.pause(SAMPLE_INTERVAL);
        Optional<MetricsSample> second =
                first.flatMap(earlier -> BestEffort.get(() -> MetricsSample.parse(agent.metrics())));
        return new AgentFacts(second.or(() -> first), second.map(now -> now.since(first.orElseThrow())), config);
    }

    private AgentFacts lateAgent(NodeStatus node) {
        collector.skip(node.id() + ": its metrics and settings are unknown, because it did not respond in time");
        return AgentFacts.NONE;
    }
}
