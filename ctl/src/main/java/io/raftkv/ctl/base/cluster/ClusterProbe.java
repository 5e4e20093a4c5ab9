package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.api.node.HealthResponse;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.ClockCheck;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.client.ExpectedCluster;
import io.raftkv.ctl.base.client.OtherClusterException;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.math.BigDecimal;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Queries all nodes of a cluster in parallel and collects the cluster's status. */
public final class ClusterProbe {
    private static final int THREADS_MAX = 16;
    private static final int REQUESTS_PER_PROBE = 3;
    /** A node that does not respond within this time counts as down. A health response is due within two seconds. */
    private static final Duration PER_NODE_TIMEOUT = Duration.ofMillis(2500);

    /** Limits the second probe of a single node, which procedures repeat while they poll. */
    private static final Duration SINGLE_NODE_RETRY_TIMEOUT = Duration.ofSeconds(10);

    private final AgentClient client;
    private final Context context;
    private final Duration perNode;
    private final Duration atMost;
    private final NodeAddressSelector addresses;
    private final Consumer<ClusterStatus> observer;

    /**
     * @param timeout the command's timeout
     * @param addresses records where each node responded
     * @param observer receives each collected status
     */
    public ClusterProbe(
            AgentClient client,
            Context context,
            Duration timeout,
            NodeAddressSelector addresses,
            Consumer<ClusterStatus> observer) {
        this(client, context, atMost(timeout, PER_NODE_TIMEOUT), timeout, addresses, observer);
    }

    private ClusterProbe(
            AgentClient client,
            Context context,
            Duration perNode,
            Duration atMost,
            NodeAddressSelector addresses,
            Consumer<ClusterStatus> observer) {
        this.addresses = addresses;
        this.observer = observer;
        this.client = client;
        this.context = context;
        this.perNode = perNode;
        this.atMost = atMost;
    }

    private static Duration atMost(Duration given, Duration limit) {
        return given.compareTo(limit) < 0 ? given : limit;
    }

    /** Returns a copy with the given per-node timeout, for nodes that may be busy. */
    public ClusterProbe withTimeout(Duration perNodeTimeout) {
        return new ClusterProbe(client, context, perNodeTimeout, perNodeTimeout, addresses, observer);
    }

    /**
     * Collects the status, and retries with a longer timeout if a node that appears to be running timed out. A late
     * response from a busy machine is not a failure.
     */
    public ClusterStatus collectWithRetry() {
        ClusterStatus first = probeCluster();
        if (!suggestsSlowLink(first) && first.nodes().stream().noneMatch(NodeStatus::isHung)) {
            return publish(first);
        }
        // This probe also gives the leader time to notice a hung node, which is not worth a long timeout.
        Duration brief = atMost(atMost, SINGLE_NODE_RETRY_TIMEOUT);
        ClusterStatus second = retry(first, brief);
        return publish(suggestsSlowLink(second) && atMost.compareTo(brief) > 0 ? retry(second, atMost) : second);
    }

    /** Like {@link #collectWithRetry}, but reports every node that has not responded by the deadline as timed out. */
    public ClusterStatus collectBy(Deadline deadline) {
        ClusterStatus first = probeCluster(deadline);
        boolean retries = (suggestsSlowLink(first) || first.nodes().stream().anyMatch(NodeStatus::isHung))
                && deadline.remaining().compareTo(perNode) > 0;
        return publish(
                retries
                        ? withTimeout(atMost(
                                        atMost,
                                        Duration.ofSeconds(deadline.remaining().toSeconds())))
                                .probeCluster(deadline)
                        : first);
    }

    private static boolean suggestsSlowLink(ClusterStatus status) {
        return hasOnlyTimeouts(status)
                || status.nodes().stream().anyMatch(node -> node.hasTimedOut() && node.answersLeader());
    }

    /** Collects the status. An unreachable node is reported in the status and never causes an exception. */
    public ClusterStatus collect() {
        ClusterStatus first = probeCluster();
        if (hasOnlyTimeouts(first)) {
            return publish(retry(first, atMost));
        }
        boolean slowLink = client.withTimeout(perNode).timeout().compareTo(perNode) > 0;
        boolean late = first.nodes().stream().anyMatch(node -> node.hasTimedOut() && node.answersLeader());
        return publish(slowLink && late ? retry(first, atMost(atMost, SINGLE_NODE_RETRY_TIMEOUT)) : first);
    }

    /** Returns whether no node responded and a slow link may be the cause. */
    private static boolean hasOnlyTimeouts(ClusterStatus status) {
        return status.verdict() == ClusterVerdict.UNREACHABLE
                && status.nodes().stream().anyMatch(NodeStatus::hasTimedOut);
    }

    private ClusterStatus retry(ClusterStatus first, Duration timeout) {
        return timeout.compareTo(perNode) > 0 ? withTimeout(timeout).probeCluster() : first;
    }

    private ClusterStatus publish(ClusterStatus result) {
        observer.accept(result);
        return result;
    }

    private ClusterStatus probeCluster() {
        return probeCluster(Deadline.in(Duration.ofDays(1)));
    }

    private ClusterStatus probeCluster(Deadline deadline) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS_MAX, DaemonThreads.factory("survey"));
        try {
            Map<String, NodeProbeResult> probes = new LinkedHashMap<>();
            probeAll(threads, knownEndpoints(), probes, deadline);
            probeAll(threads, endpointsOfOtherMembers(probes), probes, deadline);
            if (probes.values().stream().noneMatch(probe -> probe.failure().isEmpty() && isOwn(probe))) {
                probes.replaceAll((endpoint, probe) -> isOwn(probe) ? probe : rejectOtherCluster(probe));
            }
            probes.forEach((endpoint, probe) -> probe.nodeId().ifPresent(id -> addresses.responded(id, endpoint)));
            ClusterStatus status = new ClusterStatusAssembler(context, List.copyOf(probes.values()), this::isOwn)
                    .collect(endpoint ->
                            new HostRecordClient(client.withTimeout(perNode).at(endpoint)).removals());
            client.deprioritize(unusableEndpoints(probes.values(), status));
            return status;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns false for another cluster's agent, which is diagnosed, but never represents the context's cluster. */
    private boolean isOwn(NodeProbeResult probe) {
        Optional<String> expected = client.expectedCluster().map(ExpectedCluster::id);
        return expected.isEmpty() || probe.clusterId().isEmpty() || expected.equals(probe.clusterId());
    }

    private NodeProbeResult rejectOtherCluster(NodeProbeResult probe) {
        CtlException refusal = new OtherClusterException(
                probe.endpoint(),
                probe.clusterId().orElseThrow(),
                client.expectedCluster().orElseThrow());
        return NodeProbeResult.failed(probe.endpoint(), refusal.getMessage(), refusal);
    }

    /** Returns the endpoints at which a change might hang, leaving its outcome unknown, or reach a nonmember. */
    private static Set<String> unusableEndpoints(Collection<NodeProbeResult> probes, ClusterStatus status) {
        return probes.stream()
                .filter(probe -> probe.nodeId()
                        .flatMap(status::node)
                        .filter(node -> !status.hasLeader() || node.replicates())
                        .isEmpty())
                .map(NodeProbeResult::endpoint)
                .collect(Collectors.toSet());
    }

    private Set<String> knownEndpoints() {
        Set<String> endpoints = new LinkedHashSet<>();
        client.endpoints().forEach(endpoint -> endpoints.add(endpoint.toString()));
        for (NodeEntry node : context.nodes()) {
            endpoints.add(Endpoint.parse(node.http()).toString());
        }
        return endpoints;
    }

    /**
     * Returns the endpoints of the remaining members. Members are matched by ID, because one list may use localhost
     * where another uses the host name.
     */
    private Set<String> endpointsOfOtherMembers(Map<String, NodeProbeResult> probes) {
        List<NodeProbeResult> own = probes.values().stream().filter(this::isOwn).toList();
        Set<String> respondedIds = new LinkedHashSet<>();
        own.forEach(probe -> probe.nodeId().ifPresent(respondedIds::add));
        Set<String> others = new LinkedHashSet<>();
        for (NodeProbeResult probe : own) {
            for (NodeView member : probe.members()) {
                if (member.http() != null && !member.http().isBlank() && !respondedIds.contains(member.id())) {
                    others.add(Endpoint.parse(member.http()).toString());
                }
            }
        }
        others.removeAll(probes.keySet());
        return others;
    }

    private void probeAll(
            ExecutorService threads, Set<String> endpoints, Map<String, NodeProbeResult> probes, Deadline deadline) {
        List<String> order = List.copyOf(endpoints);
        List<Future<NodeProbeResult>> responses = new ArrayList<>();
        for (String endpoint : order) {
            responses.add(threads.submit(() -> probe(endpoint)));
        }
        for (int i = 0; i < order.size(); i++) {
            probes.put(order.get(i), await(order.get(i), responses.get(i), deadline));
        }
    }

    private NodeProbeResult await(String endpoint, Future<NodeProbeResult> response, Deadline deadline) {
        try {
            return response.get(
                    atMost(
                                    deadline.remaining(),
                                    client.withTimeout(perNode).timeout().multipliedBy(REQUESTS_PER_PROBE))
                            .toMillis(),
                    TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return timedOut(endpoint, null);
        } catch (ExecutionException e) {
            return NodeProbeResult.failed(endpoint, String.valueOf(e.getCause().getMessage()), null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return NodeProbeResult.failed(endpoint, "interrupted", null);
        }
    }

    private NodeProbeResult probe(String endpoint) {
        AgentClient agent = client.forAnyCluster().at(endpoint).withTimeout(perNode);
        try {
            return withStats(endpoint, agent, ClockCheck.health(agent), agent.nodes());
        } catch (CtlException e) {
            return isTimeout(e) ? timedOut(endpoint, e) : NodeProbeResult.failed(endpoint, e.getMessage(), e);
        }
    }

    /**
     * Builds a result that includes the node's stats if available. They may require a token that the user does not
     * have.
     */
    private static NodeProbeResult withStats(
            String endpoint, AgentClient agent, HealthResponse health, NodesResponse nodes) {
        Optional<StatsResponse> stats = Optional.empty();
        Optional<CtlException> refusal = Optional.empty();
        try {
            stats = Optional.of(agent.stats());
        } catch (CtlException e) {
            refusal = Optional.of(e);
        }
        return new NodeProbeResult(
                endpoint, Optional.of(nodes), stats, Optional.of(health), agent.cluster(), Optional.empty(), refusal);
    }

    /** Returns whether the connection, the TLS handshake or the response timed out. */
    private static boolean isTimeout(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(SocketTimeoutException.class::isInstance);
    }

    private NodeProbeResult timedOut(String endpoint, CtlException cause) {
        String seconds =
                BigDecimal.valueOf(perNode.toMillis(), 3).stripTrailingZeros().toPlainString();
        return NodeProbeResult.failed(endpoint, NodeStatus.TIMED_OUT + seconds + " s", cause);
    }
}
