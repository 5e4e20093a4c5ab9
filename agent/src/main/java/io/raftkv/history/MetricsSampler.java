package io.raftkv.history;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.metrics.HistogramCounts;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.metrics.UsageCounters;
import io.raftkv.node.NodeService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.member.PeerStats;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Samples a node's existing metrics for the node history, so that recording adds almost no cost to requests. */
public record MetricsSampler(NodeService node, ClusterService cluster, Metrics metrics) {
    static final String LEADER = "Leader";

    MetricsReading sample(long nanos) {
        List<PeerStats> peers = cluster.peers();
        Map<HistoryMetric, HistogramCounts> times = Map.of(
                HistoryMetric.PUT_P99_MICROS, operations("put").plus(operations("cas")),
                HistoryMetric.GET_P99_MICROS, operations("get"),
                HistoryMetric.FORCE_P99_MICROS, metrics.bucketCounts(MetricsCatalog.WAL_FSYNC),
                HistoryMetric.COMMIT_P99_MICROS, metrics.bucketCounts(MetricsCatalog.RAFT_COMMIT_DURATION));
        Map<HistoryMetric, Long> figures = new EnumMap<>(HistoryMetric.class);
        StatsResponse stats = node.stats();
        addCounters(figures, stats);
        addGauges(figures, stats, peers);
        return new MetricsReading(nanos, MetricsReading.processCpuNanos(), figures, times, peers);
    }

    private void addCounters(Map<HistoryMetric, Long> figures, StatsResponse stats) {
        UsageCounters usageCounters = metrics.usage();
        figures.put(HistoryMetric.GETS, operations("get").count());
        figures.put(HistoryMetric.PUTS, usageCounters.puts().sum());
        figures.put(HistoryMetric.DELETES, usageCounters.deletes().sum());
        figures.put(HistoryMetric.LISTS, operations("list").count());
        figures.put(HistoryMetric.REFUSALS, usageCounters.refusals().sum());
        figures.put(HistoryMetric.ERRORS, usageCounters.errors().sum());
        figures.put(HistoryMetric.DENIALS, usageCounters.denials().sum());
        figures.put(HistoryMetric.CACHE_HITS, stats.cache().hits());
        figures.put(HistoryMetric.LEADER_CHANGES, metrics.raft().leaderChanges());
        figures.put(HistoryMetric.STARTS, 1L);
        figures.put(
                HistoryMetric.SNAPSHOTS,
                metrics.bucketCounts(MetricsCatalog.SNAPSHOT_DURATION).count());
    }

    private static void addGauges(Map<HistoryMetric, Long> figures, StatsResponse stats, List<PeerStats> peers) {
        long unapplied = stats.raft().commitIndex() - stats.raft().appliedIndex();
        boolean isLeader = stats.raft().state().equals(LEADER);
        figures.put(
                HistoryMetric.LAG,
                peers.stream().map(PeerStats::lag).filter(Objects::nonNull).reduce(unapplied, Math::max));
        figures.put(HistoryMetric.KEYS, stats.store().keyCount());
        figures.put(HistoryMetric.DATA_BYTES, stats.store().dataBytes());
        figures.put(HistoryMetric.LOG_BYTES, stats.wal().sizeBytes());
        figures.put(HistoryMetric.FREE_BYTES, stats.disk().freeBytes());
        figures.put(HistoryMetric.DISK_BYTES, stats.disk().totalBytes());
        figures.put(HistoryMetric.HEAP_BYTES, heapAfterCollection());
        figures.put(HistoryMetric.HEAP_MAX_BYTES, Runtime.getRuntime().maxMemory());
        figures.put(
                HistoryMetric.LOAD_PERCENT,
                Math.round(100
                        * ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage()
                        / Runtime.getRuntime().availableProcessors()));
        figures.put(
                HistoryMetric.ROLE,
                isLeader
                        ? HistoryMetric.ROLE_LEADER
                        : stats.raft().leader().isEmpty() ? 0 : HistoryMetric.ROLE_FOLLOWER);
        figures.put(HistoryMetric.TERM, stats.raft().term());
    }

    private HistogramCounts operations(String operation) {
        return metrics.bucketCounts(MetricsCatalog.STORAGE_DURATION, operation);
    }

    private static long heapAfterCollection() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .map(MemoryPoolMXBean::getCollectionUsage)
                .filter(Objects::nonNull)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }
}
