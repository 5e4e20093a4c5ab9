package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.SituationReader;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import io.raftkv.ctl.service.diagnosis.UnfinishedOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The input to all checks, collected once from all nodes in parallel.
 *
 * @param work the lease of the operation that is changing the cluster
 * @param silences the reasons that checks were skipped
 * @param hosts the inspected hosts, by node ID
 * @param operations the finished and unfinished operations, newest first
 */
record ClusterFacts(
        ClusterStatus status,
        List<NodeFacts> nodes,
        Optional<LeaseResponse> work,
        List<String> silences,
        Map<String, HostInspection> hosts,
        List<KnownOperation> operations) {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    Optional<NodeFacts> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** Returns a copy with further reasons for skipped checks. */
    ClusterFacts withSilences(List<String> more) {
        return new ClusterFacts(
                status,
                nodes,
                work,
                Stream.concat(silences.stream(), more.stream()).toList(),
                hosts,
                operations);
    }

    /** Returns observations that are not problems but help to explain the findings. */
    List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        // The lease of an interrupted operation outlives its process.
        work.filter(lease -> operations.stream().noneMatch(KnownOperation::isInterrupted))
                .ifPresent(lease -> remarks.add(lease.holder() + " is changing the cluster: " + lease.operation()));
        List<String> overloaded = nodes.stream()
                .filter(node ->
                        node.host().flatMap(host -> host.overload("load")).isPresent())
                .map(NodeFacts::id)
                .toList();
        if (!overloaded.isEmpty()) {
            remarks.add(String.join(", ", overloaded)
                    + ": the host's CPUs are heavily overloaded, which slows down all of its processes");
        }
        nodes.forEach(node -> remarks.addAll(node.remarks()));
        return remarks;
    }

    /**
     * @param interval the time between the two metrics samples
     * @param hosts whether to check the hosts too
     */
    static ClusterFacts of(Invocation invocation, Optional<String> only, Duration interval, boolean hosts) {
        ClusterStatus clusterStatus = invocation.clusterProbe().collectWithRetry();
        // Without a leader, every check would wait for its whole timeout, and prolong the outage.
        invocation.client().failFast(!clusterStatus.hasLeader());
        List<NodeStatus> nodes = clusterStatus.nodes().stream()
                .filter(node -> only.isEmpty() || only.get().equals(node.id()))
                .toList();
        Map<String, HostInspection> inspected = new ConcurrentSkipListMap<>();
        Function<NodeStatus, Optional<HostInspection>> inspectHost = node -> invocation
                .context()
                .node(node.id())
                .filter(entry -> hosts && !clusterStatus.drift().hasMoved(entry.id()))
                .map(entry -> inspected.computeIfAbsent(
                        entry.id(), id -> HostInspection.of(invocation.hosts(), entry, node)));
        List<NodeFacts> facts = Parallel.map(nodes, node -> inspect(invocation, node, interval, inspectHost));
        List<String> silences = new ArrayList<>();
        inspected.forEach((id, host) -> host.failure()
                .ifPresent(e -> silences.add(
                        id + ": host checks were skipped: " + e.getMessage().replace(id + ": ", ""))));
        List<KnownOperation> operations = new SituationReader(invocation, clusterStatus).operations(access(inspected));
        Parallel.map(
                clusterStatus.drift().removed().stream()
                        .filter(former -> only.isEmpty() && awaitsRebuild(former.id(), operations))
                        .toList(),
                former -> inspectHost.apply(former.node()));
        Optional<LeaseResponse> work = tryGet(invocation.client()::lease).filter(LeaseResponse::held);
        return new ClusterFacts(clusterStatus, facts, work, List.copyOf(silences), inspected, operations);
    }

    /** Returns whether the node was removed only for a rebuild, which has not been completed. */
    private static boolean awaitsRebuild(String node, List<KnownOperation> operations) {
        return operations.stream()
                .filter(known -> UnfinishedOperation.replacesDataOf(known, node))
                .limit(1)
                .anyMatch(known -> known.state() != OperationState.DONE
                        && known.operation().begun().title().startsWith("Rebuild " + node + " "));
    }

    Map<String, HostAccess> hostAccess() {
        return access(hosts);
    }

    private static Map<String, HostAccess> access(Map<String, HostInspection> hosts) {
        return hosts.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, host -> host.getValue().access()));
    }

    private static NodeFacts inspect(
            Invocation invocation,
            NodeStatus node,
            Duration interval,
            Function<NodeStatus, Optional<HostInspection>> inspectHost) {
        Optional<MetricsSample> first = Optional.empty();
        Optional<MetricsSample> second = Optional.empty();
        Optional<ConfigResponse> config = Optional.empty();
        if (node.isUp() && node.http() != null) {
            AgentClient agent = invocation.agentOf(node).withTimeout(RESPONSE_TIMEOUT);
            first = tryGet(() -> MetricsSample.parse(agent.metrics()));
            config = tryGet(agent::config);
        }
        Optional<HostInspection> host = inspectHost.apply(node);
        if (first.isPresent()) {
            pause(interval);
            AgentClient agent = invocation.agentOf(node).withTimeout(RESPONSE_TIMEOUT);
            second = tryGet(() -> MetricsSample.parse(agent.metrics()));
        }
        MetricsSample earlier = first.orElse(null);
        return new NodeFacts(
                node,
                second.or(() -> Optional.ofNullable(earlier)),
                second.map(now -> now.since(earlier)),
                config,
                host.flatMap(HostInspection::service),
                host.flatMap(HostInspection::exitReason),
                host.flatMap(HostInspection::facts));
    }

    private static <T> Optional<T> tryGet(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (CtlException unavailable) {
            return Optional.empty();
        }
    }

    private static void pause(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
