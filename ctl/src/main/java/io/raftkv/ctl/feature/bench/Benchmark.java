package io.raftkv.ctl.feature.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.api.kv.BatchOperation;
import io.raftkv.api.kv.BatchRequest;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.KeyQuery;
import io.raftkv.ctl.base.client.MetricsSample;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.GracefulStopHandler;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;

/**
 * Puts load on the leader, part by part, and measures disks and network meanwhile. Holds the lease on the cluster, so
 * that no change and no second benchmark disturbs it. Its keys are deleted at the end, also after Ctrl-C; what a killed
 * one left, the next one deletes.
 */
final class Benchmark {
    /** Few enough to delete them within seconds. */
    private static final int KEYS = 10_000;

    private static final String PREFIX = "raftkvctl-bench/";
    private static final int DELETED_AT_ONCE = 200;
    private static final int ROUND_TRIPS = 20;
    private static final String FORCES = "raftkv_wal_fsync_duration_seconds";

    private final Invocation invocation;
    private final BenchSettings settings;
    private final Output output;

    Benchmark(Invocation invocation, BenchSettings settings) {
        this.invocation = invocation;
        this.settings = settings;
        this.output = invocation.output();
    }

    /** @throws CtlException also if it was stopped: half of the parts would say nothing */
    BenchResult run() throws IOException {
        ClusterStatus status = invocation.survey().take();
        NodeStatus leader = status.node(status.leader())
                .filter(NodeStatus::isUp)
                .orElseThrow(() -> new CtlException(
                        ExitCode.NO_LEADER, "cannot run the benchmark: the cluster has no leader", "raftkvctl doctor"));
        AgentClient client = invocation.agentOf(leader);
        try (HeldLease lease = HeldLease.take(invocation.client(), "bench");
                GracefulStopHandler stop = new GracefulStopHandler(output)) {
            deleteKeys(client);
            try {
                Map<String, MetricsSample> before = samples(status);
                List<BenchMeasurement> parts = parts(client, stop);
                Map<String, MetricsSample> after = samples(status);
                return new BenchResult(
                        invocation.context().name(),
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                        leader.version(),
                        leader.id(),
                        settings,
                        parts,
                        nodes(status, before, after));
            } finally {
                deleteKeys(client);
            }
        }
    }

    private List<BenchMeasurement> parts(AgentClient client, GracefulStopHandler stop) {
        byte[] value = new byte[settings.valueBytes()];
        ThreadLocalRandom.current().nextBytes(value);
        AtomicInteger written = new AtomicInteger();
        List<BenchMeasurement> parts = new ArrayList<>();
        for (int clients : settings.clients()) {
            parts.add(part("put", clients, stop, () -> {
                int number = written.getAndUpdate(count -> count == Integer.MAX_VALUE ? KEYS : count + 1);
                client.put(key(number % KEYS), value, WriteCondition.ALWAYS);
            }));
        }
        int readable = Math.min(KEYS, written.get());
        for (int clients : settings.clients()) {
            parts.add(part(
                    "get",
                    clients,
                    stop,
                    () -> client.read(key(ThreadLocalRandom.current().nextInt(readable)), false)));
        }
        return parts;
    }

    private BenchMeasurement part(String operation, int clients, GracefulStopHandler stop, LoadRequest request) {
        LoadResult outcome;
        String words = operation + " with " + clients + (clients == 1 ? " client" : " clients");
        try (ProgressBar progress = output.waiting(words)) {
            progress.tick();
            outcome = new LoadGenerator(clients, Duration.ofMillis(Math.round(settings.partSeconds() * 1000)), stop)
                    .run(request);
        }
        if (stop.getAsBoolean()) {
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted before the benchmark finished");
        }
        BenchLatencyHistogram latencies = outcome.latencies();
        if (latencies.count() == 0) {
            throw outcome.failure() != null
                    ? outcome.failure()
                    : new CtlException(
                            ExitCode.TIMEOUT, "no " + operation + " request completed during the measurement", null);
        }
        if (outcome.failure() != null) {
            output.warn(words + ": " + outcome.failed() + " failed; first error: "
                    + outcome.failure().getMessage());
        }
        return new BenchMeasurement(
                operation,
                clients,
                latencies.count() * 1e9 / outcome.counted().toNanos(),
                micros(latencies.percentile(0.5)),
                micros(latencies.percentile(0.99)),
                micros(latencies.percentile(1)),
                outcome.failed());
    }

    private static byte[] key(int number) {
        return (PREFIX + number).getBytes(StandardCharsets.US_ASCII);
    }

    private static void deleteKeys(AgentClient client) throws IOException {
        while (true) {
            List<BatchOperation> deletes = StreamSupport.stream(
                            client.keys(KeyQuery.ofPrefix(Optional.of(PREFIX), false, DELETED_AT_ONCE))
                                    .keys()
                                    .spliterator(),
                            false)
                    .map(JsonNode::asText)
                    .map(key -> new BatchOperation("delete", key, null, null, null, null, null))
                    .toList();
            if (deletes.isEmpty()) {
                return;
            }
            client.batch(Json.mapper().writeValueAsBytes(new BatchRequest(deletes, List.of(), null)));
        }
    }

    /** What each node has counted so far; empty for one that does not tell. */
    private Map<String, MetricsSample> samples(ClusterStatus status) {
        Map<String, MetricsSample> samples = new TreeMap<>();
        for (NodeStatus node : status.nodes()) {
            String text = "";
            try {
                text = node.isUp() ? invocation.agentOf(node).metrics() : "";
            } catch (CtlException notForUs) {
                output.detail("cannot read the metrics of " + node.id() + ": " + notForUs.getMessage());
            }
            samples.put(node.id(), MetricsSample.parse(text));
        }
        return samples;
    }

    private List<BenchNodeLatency> nodes(
            ClusterStatus status, Map<String, MetricsSample> before, Map<String, MetricsSample> after) {
        List<BenchNodeLatency> nodes = new ArrayList<>();
        for (NodeStatus node : status.nodes()) {
            MetricsSample done = after.get(node.id()).since(before.get(node.id()));
            double forces = done.sum(FORCES + "_count");
            nodes.add(new BenchNodeLatency(
                    node.id(),
                    forces > 0 ? Math.round(done.sum(FORCES + "_sum") * 1e6 / forces) : null,
                    roundTrip(node)));
        }
        return nodes;
    }

    private Long roundTrip(NodeStatus node) {
        if (!node.isUp()) {
            return null;
        }
        BenchLatencyHistogram latencies = new BenchLatencyHistogram();
        try {
            AgentClient client = invocation.agentOf(node);
            for (int i = 0; i < ROUND_TRIPS; i++) {
                long sent = System.nanoTime();
                client.version();
                latencies.record(System.nanoTime() - sent);
            }
        } catch (CtlException down) {
            return null;
        }
        return micros(latencies.percentile(0.5));
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1000;
    }
}
