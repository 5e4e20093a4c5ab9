package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.api.node.ConfigResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.ExitReason;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.ServiceStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Invocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The input to all checks, collected once from all nodes in parallel.
 *
 * @param work the lease of the operation that is changing the cluster
 * @param silences the reasons that checks were skipped
 */
record ClusterFacts(ClusterStatus status, List<NodeFacts> nodes, Optional<LeaseResponse> work, List<String> silences) {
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
                Stream.concat(silences.stream(), more.stream()).toList());
    }

    /** Returns observations that are not problems but help to explain the findings. */
    List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        work.ifPresent(lease -> remarks.add(lease.holder() + " is changing the cluster: " + lease.operation()));
        List<String> overloaded = nodes.stream()
                .filter(node ->
                        node.host().flatMap(host -> host.overload("load")).isPresent())
                .map(NodeFacts::id)
                .toList();
        if (!overloaded.isEmpty()) {
            remarks.add(String.join(", ", overloaded)
                    + ": the host's CPUs are heavily overloaded, which slows down all of its processes");
        }
        return remarks;
    }

    /**
     * @param interval the time between the two metrics samples
     * @param hosts whether to check the hosts too
     */
    static ClusterFacts of(Invocation invocation, Optional<String> only, Duration interval, boolean hosts) {
        ClusterStatus clusterStatus = invocation.clusterProbe().collectWithRetry();
        List<NodeStatus> nodes = clusterStatus.nodes().stream()
                .filter(node -> only.isEmpty() || only.get().equals(node.id()))
                .toList();
        List<String> silences = new ArrayList<>();
        List<NodeFacts> facts = Parallel.map(
                nodes,
                node -> inspect(
                        invocation,
                        node,
                        interval,
                        hosts && !clusterStatus.drift().hasMoved(node.id()),
                        silences));
        Optional<LeaseResponse> work = tryGet(invocation.client()::lease).filter(LeaseResponse::held);
        return new ClusterFacts(clusterStatus, facts, work, List.copyOf(silences));
    }

    private static NodeFacts inspect(
            Invocation invocation, NodeStatus node, Duration interval, boolean hosts, List<String> silences) {
        Optional<MetricsSample> first = Optional.empty();
        Optional<MetricsSample> second = Optional.empty();
        Optional<ConfigResponse> config = Optional.empty();
        if (node.isUp() && node.http() != null) {
            AgentClient agent = invocation.agentOf(node).withTimeout(RESPONSE_TIMEOUT);
            first = tryGet(() -> MetricsSample.parse(agent.metrics()));
            config = tryGet(agent::config);
        }
        Optional<NodeEntry> entry = hosts ? invocation.context().node(node.id()) : Optional.empty();
        Optional<ServiceStatus> service = Optional.empty();
        Optional<ExitReason> lastWords = Optional.empty();
        Optional<HostFacts> host = Optional.empty();
        if (entry.isPresent()) {
            try {
                HostService nodeService = invocation.hosts().service(entry.get());
                service = Optional.of(nodeService.status());
                lastWords = service.filter(status -> status.isDown() || status.state() == ServiceState.STARTING)
                        .flatMap(down -> ExitReason.of(nodeService));
                host = Optional.of(HostFacts.collect(invocation.hosts(), entry.get(), ports(entry.get(), node)));
            } catch (CtlException e) {
                synchronized (silences) {
                    String reason = e.getMessage().replace(node.id() + ": ", "");
                    silences.add(node.id() + ": host checks were skipped: " + reason);
                }
            }
        }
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
                service,
                lastWords,
                host);
    }

    /** Returns the client port, and the Raft port if a member reported it. */
    private static List<Integer> ports(NodeEntry entry, NodeStatus node) {
        List<Integer> ports = new ArrayList<>();
        ports.add(Endpoint.parse(entry.http()).port());
        if (node.address() != null && node.address().matches(".*:\\d{1,5}")) {
            ports.add(Integer.valueOf(node.address().replaceFirst(".*:", "")));
        }
        return ports;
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
