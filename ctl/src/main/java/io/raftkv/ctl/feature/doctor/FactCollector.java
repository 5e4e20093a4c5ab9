package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.LeaseAdminClient;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.SharedOperations;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationCatalog;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import io.raftkv.ctl.service.diagnosis.UnfinishedOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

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

    private record AgentFacts(
            Optional<MetricsSample> metrics, Optional<MetricsSample> recent, Optional<ConfigResponse> config) {
        static final AgentFacts NONE = new AgentFacts(Optional.empty(), Optional.empty(), Optional.empty());
    }

    private record HostResult(HostInspection inspection, SharedOperations records) {}

    ClusterFacts collect(ClusterStatus status) {
        Deadline by = Deadline.in(collector.deadline().remaining().minus(RESERVE));
        OperationCatalog catalog = new OperationCatalog(invocation);
        List<NodeStatus> nodes = status.nodes().stream()
                .filter(node -> only.isEmpty() || only.get().equals(node.id()))
                .toList();
        List<Supplier<AgentFacts>> agents = nodes.stream()
                .map(node -> TimedCollector.start(by, () -> lateAgent(node), () -> query(node)))
                .toList();
        Map<String, Supplier<HostResult>> pending = new TreeMap<>();
        nodes.forEach(node -> inspect(status, node, by).ifPresent(host -> pending.put(node.id(), host)));
        Supplier<Optional<LeaseResponse>> lease = collector.start(
                "the operation lease",
                Optional.empty(),
                () -> tryGet(() -> LeaseAdminClient.readActive(invocation.client()))
                        .flatMap(active -> active));
        SharedOperations shared = collector
                .start("the cluster's operation records", Optional.<SharedOperations>empty(), catalog::readCluster)
                .get()
                .orElse(SharedOperations.NONE);

        Map<String, HostInspection> hosts = new TreeMap<>();
        SharedOperations onHosts = SharedOperations.NONE;
        for (Map.Entry<String, Supplier<HostResult>> each : pending.entrySet()) {
            HostResult result = each.getValue().get();
            hosts.put(each.getKey(), result.inspection());
            onHosts = onHosts.mergedWith(result.records());
        }
        List<KnownOperation> operations = catalog.withJournals(onHosts.mergedWith(shared));
        List<NodeFacts> facts = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            AgentFacts agent = agents.get(i).get();
            Optional<HostInspection> host =
                    Optional.ofNullable(hosts.get(nodes.get(i).id()));
            facts.add(new NodeFacts(
                    nodes.get(i),
                    agent.metrics(),
                    agent.recent(),
                    agent.config(),
                    host.flatMap(HostInspection::service),
                    host.flatMap(HostInspection::exitReason),
                    host.flatMap(HostInspection::facts)));
        }
        List<String> skipped = new ArrayList<>();
        hosts.forEach((id, host) -> host.failure()
                .filter(e -> host.changedKey().isEmpty())
                .ifPresent(e -> skipped.add(
                        id + ": host checks were skipped: " + e.getMessage().replace(id + ": ", ""))));
        status.drift().removed().stream()
                .filter(former -> only.isEmpty() && awaitsRebuild(former.id(), operations))
                .forEach(former -> inspect(status, former.node(), by)
                        .ifPresent(host -> hosts.put(former.id(), host.get().inspection())));
        return new ClusterFacts(status, facts, lease.get(), skipped, hosts, operations);
    }

    private Optional<Supplier<HostResult>> inspect(ClusterStatus status, NodeStatus node, Deadline by) {
        return invocation
                .context()
                .node(node.id())
                .filter(entry -> usesHosts && !status.drift().hasMoved(entry.id()))
                .map(entry -> TimedCollector.start(
                        by, () -> new HostResult(HostInspection.LATE, SharedOperations.NONE), () -> {
                            HostInspection host = HostInspection.of(invocation, entry, node);
                            return new HostResult(
                                    host,
                                    host.access() == HostAccess.AVAILABLE
                                            ? new OperationCatalog(invocation).readHosts(List.of(entry))
                                            : SharedOperations.NONE);
                        }));
    }

    /** Returns whether the node was removed only for a rebuild, which has not been completed. */
    private static boolean awaitsRebuild(String node, List<KnownOperation> operations) {
        return operations.stream()
                .filter(known -> UnfinishedOperation.replacesDataOf(known, node))
                .limit(1)
                .anyMatch(known -> known.state() != OperationState.DONE
                        && known.operation().begun().title().startsWith("Rebuild " + node + " "));
    }

    private AgentFacts query(NodeStatus node) {
        if (!node.isUp() || node.http() == null) {
            return AgentFacts.NONE;
        }
        AgentClient agent = invocation.agentOf(node).withTimeout(RESPONSE_TIMEOUT);
        Optional<MetricsSample> first = tryGet(() -> MetricsSample.parse(agent.metrics()));
        Deadline next = Deadline.in(first.isPresent() ? SAMPLE_INTERVAL : Duration.ZERO);
        Optional<ConfigResponse> config = tryGet(agent::config);
        next.pause(SAMPLE_INTERVAL);
        Optional<MetricsSample> second = first.flatMap(earlier -> tryGet(() -> MetricsSample.parse(agent.metrics())));
        return new AgentFacts(second.or(() -> first), second.map(now -> now.since(first.orElseThrow())), config);
    }

    private AgentFacts lateAgent(NodeStatus node) {
        collector.skip(node.id() + ": its metrics and settings are unknown, because it did not respond in time");
        return AgentFacts.NONE;
    }

    private static <T> Optional<T> tryGet(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (CtlException unavailable) {
            return Optional.empty();
        }
    }
}
