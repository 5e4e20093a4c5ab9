package io.raftkv.ctl.feature.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.command.Bytes;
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
import io.raftkv.ctl.service.keys.BatchDeleter;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.StreamSupport;
import org.HdrHistogram.Histogram;

/**
 * Runs a series of load tests against the leader and measures disk and network latency. It holds the operation lease,
 * so that no operation or other benchmark interferes. Its keys are deleted at the end, even after Ctrl-C, or by the
 * next run if the process is killed.
 */
final class Benchmark {
    /** Small enough for all keys to be deleted within seconds. */
    private static final int KEYS = 10_000;

    private static final String PREFIX = "raftkvctl-bench/";
    private static final int DELETE_BATCH_SIZE = 200;
    private static final int ROUND_TRIPS = 20;
    private static final String FSYNC_METRIC = "raftkv_wal_fsync_duration_seconds";

    private final Invocation invocation;
    private final BenchSettings settings;
    private final Output output;

    Benchmark(Invocation invocation, BenchSettings settings) {
        this.invocation = invocation;
        this.settings = settings;
        this.output = invocation.output();
    }

    /**
     * Runs all measurements.
     *
     * @throws CtlException on failure or interruption, because partial results are not meaningful
     */
    BenchResult run() throws IOException {
        ClusterStatus status = invocation.clusterProbe().collect();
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
                List<BenchMeasurement> measurements = measurements(client, stop);
                Map<String, MetricsSample> after = samples(status);
                return new BenchResult(
                        invocation.context().name(),
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                        leader.version(),
                        leader.id(),
                        settings,
                        measurements,
                        nodes(status, before, after));
            } finally {
                deleteKeys(client);
            }
        }
    }

    private List<BenchMeasurement> measurements(AgentClient client, GracefulStopHandler stop) {
        byte[] value = new byte[settings.valueBytes()];
        ThreadLocalRandom.current().nextBytes(value);
        AtomicInteger written = new AtomicInteger();
        List<BenchMeasurement> measurements = new ArrayList<>();
        for (int clients : settings.clients()) {
            measurements.add(measure("put", clients, stop, () -> {
                int number = written.getAndUpdate(count -> count == Integer.MAX_VALUE ? KEYS : count + 1);
                client.put(key(number % KEYS), value, WriteCondition.ALWAYS);
            }));
        }
        int readable = Math.min(KEYS, written.get());
        for (int clients : settings.clients()) {
            measurements.add(measure(
                    "get",
                    clients,
                    stop,
                    () -> client.read(key(ThreadLocalRandom.current().nextInt(readable)), false)));
        }
        return measurements;
    }

    private BenchMeasurement measure(
            String operation, int clients, GracefulStopHandler stop, BenchRequestSender request) {
        LoadResult loadResult;
        String label = operation + " with " + clients + (clients == 1 ? " client" : " clients");
        try (ProgressBar progress = output.waiting(label)) {
            progress.tick();
            loadResult = new LoadGenerator(clients, Duration.ofMillis(Math.round(settings.partSeconds() * 1000)), stop)
                    .run(request);
        }
        if (stop.getAsBoolean()) {
            throw new CtlException(ExitCode.INTERRUPTED, "interrupted before the benchmark finished");
        }
        Histogram latencies = loadResult.latencies();
        if (latencies.getTotalCount() == 0) {
            throw loadResult.failure();
        }
        if (loadResult.failure() != null) {
            output.warn(label + ": " + loadResult.failed() + " failed; first error: "
                    + loadResult.failure().getMessage());
        }
        return new BenchMeasurement(
                operation,
                clients,
                latencies.getTotalCount() * 1e9 / loadResult.counted().toNanos(),
                micros(latencies, 50),
                micros(latencies, 99),
                micros(latencies, 100),
                loadResult.failed());
    }

    private static byte[] key(int number) {
        return (PREFIX + number).getBytes(StandardCharsets.US_ASCII);
    }

    private static void deleteKeys(AgentClient client) {
        while (true) {
            List<Bytes> keys = StreamSupport.stream(
                            client.keys(KeyQuery.ofPrefix(Optional.of(PREFIX), false, DELETE_BATCH_SIZE))
                                    .keys()
                                    .spliterator(),
                            false)
                    .map(JsonNode::asText)
                    .map(Bytes::utf8)
                    .toList();
            if (keys.isEmpty()) {
                return;
            }
            new BatchDeleter(client, count -> {}).delete(keys);
        }
    }

    /** Returns each node's current metrics. The sample is empty if they are unavailable. */
    private Map<String, MetricsSample> samples(ClusterStatus status) {
        Map<String, MetricsSample> samples = new TreeMap<>();
        for (NodeStatus node : status.nodes()) {
            String text = "";
            try {
                text = node.isUp() ? invocation.agentOf(node).metrics() : "";
            } catch (CtlException unavailable) {
                output.verbose("cannot read the metrics of " + node.id() + ": " + unavailable.getMessage());
            }
            samples.put(node.id(), MetricsSample.parse(text));
        }
        return samples;
    }

    private List<BenchNodeLatency> nodes(
            ClusterStatus status, Map<String, MetricsSample> before, Map<String, MetricsSample> after) {
        List<BenchNodeLatency> nodes = new ArrayList<>();
        for (NodeStatus node : status.nodes()) {
            MetricsSample delta = after.get(node.id()).since(before.get(node.id()));
            double fsyncs = delta.sum(FSYNC_METRIC + "_count");
            nodes.add(new BenchNodeLatency(
                    node.id(),
                    fsyncs > 0 ? Math.round(delta.sum(FSYNC_METRIC + "_sum") * 1e6 / fsyncs) : null,
                    roundTrip(node)));
        }
        return nodes;
    }

    private Long roundTrip(NodeStatus node) {
        if (!node.isUp()) {
            return null;
        }
        Histogram latencies = LoadGenerator.newHistogram();
        try {
            AgentClient client = invocation.agentOf(node);
            for (int i = 0; i < ROUND_TRIPS; i++) {
                long sent = System.nanoTime();
                client.version();
                latencies.recordValue(System.nanoTime() - sent);
            }
        } catch (CtlException down) {
            return null;
        }
        return micros(latencies, 50);
    }

    private static long micros(Histogram latencies, double percentile) {
        return TimeUnit.NANOSECONDS.toMicros(latencies.getValueAtPercentile(percentile));
    }
}
