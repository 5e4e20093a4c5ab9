package io.raftkv.past;

import io.raftkv.api.HistoryApi.Event;
import io.raftkv.api.HistoryApi.Measure;
import io.raftkv.api.HistoryApi.Sample;
import io.raftkv.api.HistoryApi.Step;
import io.raftkv.api.NodeApi.StatsResponse;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalogue;
import io.raftkv.metrics.Observations;
import io.raftkv.metrics.Tally;
import io.raftkv.node.NodeService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.member.ClusterService.PeerFigures;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Takes a node's figures from what it counts anyway, so that requests pay next to nothing for the history. */
public record Readings(NodeService node, ClusterService cluster, Metrics metrics) {
    private static final double P99 = 0.99;
    private static final String LEADER = "Leader";

    /**
     * Everything at one moment.
     *
     * @param figures counts since the agent started, and states
     * @param times what was observed since the agent started
     */
    record Reading(
            long nanos,
            long cpuNanos,
            Map<Measure, Long> figures,
            Map<Measure, Observations> times,
            List<PeerFigures> peers) {
        /** Before the agent has counted anything. */
        static Reading atStart(long nanos) {
            return new Reading(nanos, processorNanos(), Map.of(), Map.of(), List.of());
        }

        /** What happened between an earlier reading and this one. */
        Sample since(Reading earlier, Instant time) {
            long passed = Math.max(1, nanos - earlier.nanos);
            return Sample.of(time, measure -> switch (measure) {
                // More than a minute has passed if the process stood still.
                case SECONDS ->
                    Math.min(Math.round(passed / 1e9), Step.MINUTE.length().toSeconds());
                case CPU_PERCENT -> Math.round(100.0 * (cpuNanos - earlier.cpuNanos) / passed);
                case ROUND_TRIP_MICROS -> TimeUnit.NANOSECONDS.toMicros(slowestRoundTrip(earlier));
                default ->
                    switch (measure.kind()) {
                        case COUNT -> figures.get(measure) - earlier.figures.getOrDefault(measure, 0L);
                        case STATE -> figures.get(measure);
                        case TIME ->
                            TimeUnit.NANOSECONDS.toMicros(times.get(measure)
                                    .since(earlier.times.getOrDefault(measure, Observations.NONE))
                                    .percentile(P99));
                    };
            });
        }

        /** The mean of a member's heartbeats, which wait for no disk. */
        private long slowestRoundTrip(Reading earlier) {
            long slowest = 0;
            for (PeerFigures peer : peers) {
                long count = peer.heartbeats();
                long took = peer.heartbeatNanos();
                for (PeerFigures before : earlier.peers) {
                    if (before.id().equals(peer.id())) {
                        count -= before.heartbeats();
                        took -= before.heartbeatNanos();
                    }
                }
                slowest = Math.max(slowest, count > 0 ? took / count : 0);
            }
            return slowest;
        }
    }

    List<Event> show(Conditions conditions, Instant now) {
        List<PeerFigures> led = cluster.leader().state().equals(LEADER) ? cluster.peers() : List.of();
        return conditions.look(now, node.health().problems(), () -> node.stats().disk(), led);
    }

    Reading take(long nanos) {
        List<PeerFigures> peers = cluster.peers();
        Map<Measure, Observations> times = Map.of(
                Measure.PUT_P99_MICROS, operations("put").and(operations("cas")),
                Measure.GET_P99_MICROS, operations("get"),
                Measure.FORCE_P99_MICROS, metrics.observed(MetricsCatalogue.WAL_FSYNC),
                Measure.COMMIT_P99_MICROS, metrics.observed(MetricsCatalogue.RAFT_COMMIT_DURATION));
        Map<Measure, Long> figures = new EnumMap<>(Measure.class);
        StatsResponse stats = node.stats();
        addCounts(figures, stats);
        addStates(figures, stats, peers);
        return new Reading(nanos, processorNanos(), figures, times, peers);
    }

    private void addCounts(Map<Measure, Long> figures, StatsResponse stats) {
        Tally tally = metrics.tally();
        figures.put(Measure.GETS, operations("get").count());
        figures.put(Measure.PUTS, tally.puts().sum());
        figures.put(Measure.DELETES, tally.deletes().sum());
        figures.put(Measure.LISTS, operations("list").count());
        figures.put(Measure.REFUSALS, tally.refusals().sum());
        figures.put(Measure.ERRORS, tally.errors().sum());
        figures.put(Measure.DENIALS, tally.denials().sum());
        figures.put(Measure.CACHE_HITS, stats.cache().hits());
        figures.put(Measure.LEADER_CHANGES, metrics.raft().leaderChanges());
        figures.put(Measure.STARTS, 1L);
        figures.put(
                Measure.SNAPSHOTS,
                metrics.observed(MetricsCatalogue.SNAPSHOT_DURATION).count());
    }

    private static void addStates(Map<Measure, Long> figures, StatsResponse stats, List<PeerFigures> peers) {
        long unapplied = stats.raft().commitIndex() - stats.raft().appliedIndex();
        boolean leads = stats.raft().state().equals(LEADER);
        figures.put(
                Measure.LAG,
                peers.stream().map(PeerFigures::lag).filter(Objects::nonNull).reduce(unapplied, Math::max));
        figures.put(Measure.KEYS, stats.store().keyCount());
        figures.put(Measure.DATA_BYTES, stats.store().dataBytes());
        figures.put(Measure.LOG_BYTES, stats.wal().sizeBytes());
        figures.put(Measure.FREE_BYTES, stats.disk().freeBytes());
        figures.put(Measure.DISK_BYTES, stats.disk().totalBytes());
        figures.put(Measure.HEAP_BYTES, heapAfterCollection());
        figures.put(Measure.HEAP_MAX_BYTES, Runtime.getRuntime().maxMemory());
        figures.put(
                Measure.LOAD_PERCENT,
                Math.round(100
                        * ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()
                        / Runtime.getRuntime().availableProcessors()));
        figures.put(Measure.ROLE, leads ? Measure.LEADS : stats.raft().leader().isEmpty() ? 0 : Measure.FOLLOWS);
        figures.put(Measure.TERM, stats.raft().term());
    }

    private Observations operations(String operation) {
        return metrics.observed(MetricsCatalogue.STORAGE_DURATION, operation);
    }

    private static long heapAfterCollection() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }

    private static long processorNanos() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .orElse(Duration.ZERO)
                .toNanos();
    }
}
