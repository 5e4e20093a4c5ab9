package io.raftkv.http.server;

import io.raftkv.api.cluster.BackupPositionStatus;
import io.raftkv.api.cluster.Placement;
import io.raftkv.api.cluster.PlacementAction;
import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.node.BackupPositionService;
import io.raftkv.node.NodeService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.member.PeerStats;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Exports the values of {@code /stats} as metrics, so that the two always agree. */
final class NodeGauges {
    private static final List<String> STATES = List.of("leader", "follower", "candidate", "learner");

    private final Metrics metrics;
    private final CachedSample<StatsResponse> sample;
    private final CachedSample<List<PeerStats>> peers;

    private NodeGauges(Metrics metrics, NodeService node, ClusterService cluster) {
        this.metrics = metrics;
        this.sample = new CachedSample<>(node::stats, System::nanoTime);
        this.peers = new CachedSample<>(cluster::peers, System::nanoTime);
    }

    static void register(Metrics metrics, NodeService node, ClusterService cluster, boolean cacheExpires) {
        NodeGauges gauges = new NodeGauges(metrics, node, cluster);
        gauges.registerStorageGauges(cacheExpires);
        gauges.registerLogGauges();
        gauges.registerRaftGauges();
        metrics.gauge(
                MetricsCatalog.RAFT_VOTERS_NOT_SPREAD,
                () -> Optional.ofNullable(cluster.nodes().placement())
                        .map(Placement::next)
                        .filter(step -> step.action() == PlacementAction.RESTORE_SPREAD)
                        .stream()
                        .count());
        metrics.gauge(MetricsCatalog.DISK_STALL, () -> node.diskStall().toSeconds());
        VersionResponse version = node.version();
        metrics.gauge(
                MetricsCatalog.BUILD_INFO,
                () -> 1,
                known(version.version()),
                known(version.revision()),
                known(version.java()));
    }

    static void registerBackupGauges(Metrics metrics, BackupPositionService positions) {
        metrics.gauge(
                MetricsCatalog.BACKUP_LAG,
                () -> positions.recent().stream()
                                .filter(status -> status.position().intervalMs() > 0)
                                .mapToLong(BackupPositionStatus::lagMs)
                                .max()
                                .orElse(0)
                        / 1e3);
        metrics.gauge(
                MetricsCatalog.BACKUP_BEHIND,
                () -> positions.recent().stream()
                        .filter(BackupPositionStatus::behind)
                        .count());
    }

    private static String known(String text) {
        return text == null || text.isEmpty() ? "unknown" : text;
    }

    private void registerStorageGauges(boolean cacheExpires) {
        gauge(MetricsCatalog.STORAGE_KEYS, stats -> stats.store().keyCount());
        gauge(MetricsCatalog.STORAGE_VALUE_BYTES, stats -> stats.store().dataBytes());
        gauge(MetricsCatalog.CACHE_ENTRIES, stats -> stats.cache().entries());
        gauge(MetricsCatalog.CACHE_MAX_ENTRIES, stats -> stats.cache().maxEntries());
        gauge(MetricsCatalog.CACHE_BYTES, stats -> stats.cache().bytes());
        metrics.counter(
                MetricsCatalog.CACHE_EVICTIONS,
                () -> sample.current().cache().evictions(),
                cacheExpires ? "mixed" : "size");
        gauge(MetricsCatalog.DISK_FREE, stats -> stats.disk().freeBytes());
        gauge(MetricsCatalog.DISK_SIZE, stats -> stats.disk().totalBytes());
    }

    private void registerLogGauges() {
        gauge(MetricsCatalog.WAL_SIZE, stats -> stats.wal().sizeBytes());
        gauge(MetricsCatalog.WAL_SEGMENTS, stats -> stats.wal().segments());
        gauge(MetricsCatalog.SNAPSHOT_SIZE, stats -> stats.snapshot().lastSizeBytes());
        gauge(MetricsCatalog.SNAPSHOT_LAST_INDEX, stats -> stats.snapshot().lastIndex());
        metrics.gauge(
                MetricsCatalog.SNAPSHOT_LAST_SUCCESS,
                () -> sample.current().snapshot().lastTimestampMillis() / 1000.0);
    }

    private void registerRaftGauges() {
        gauge(MetricsCatalog.RAFT_IS_LEADER, stats -> stateIndicator("leader", stats));
        gauge(
                MetricsCatalog.RAFT_HAS_LEADER,
                stats -> known(stats.raft().leader()).equals("unknown") ? 0 : 1);
        for (String state : STATES) {
            metrics.gauge(MetricsCatalog.RAFT_STATE, () -> stateIndicator(state, sample.current()), state);
        }
        gauge(MetricsCatalog.RAFT_TERM, stats -> stats.raft().term());
        gauge(MetricsCatalog.RAFT_COMMIT_INDEX, stats -> stats.raft().commitIndex());
        gauge(MetricsCatalog.RAFT_APPLIED_INDEX, stats -> stats.raft().appliedIndex());
        gauge(MetricsCatalog.RAFT_LAST_INDEX, stats -> stats.raft().lastIndex());
        gauge(MetricsCatalog.RAFT_LOG_ENTRIES, stats -> stats.raft().logEntries());
        gauge(
                MetricsCatalog.RAFT_PEERS,
                stats -> stats.raft().voters() + stats.raft().nonvoters());
        gauge(MetricsCatalog.RAFT_VOTERS, stats -> stats.raft().voters());
        gauge(MetricsCatalog.RAFT_FAILURE_TOLERANCE, stats -> stats.raft().tolerates());
        peers(MetricsCatalog.RAFT_FOLLOWER_LAG, peer -> toDouble(peer.lag()));
        peers(MetricsCatalog.RAFT_FOLLOWER_LAST_CONTACT, peer -> toDouble(peer.lastContactMillis()) / 1e3);
        peers(MetricsCatalog.RAFT_PEER_SENT, peer -> peer.sentBytes());
        peers(MetricsCatalog.RAFT_PEER_RECEIVED, peer -> peer.receivedBytes());
        peers(MetricsCatalog.RAFT_PEER_ERRORS, peer -> peer.failures());
        peers(MetricsCatalog.RAFT_PEER_HEARTBEATS, peer -> peer.heartbeats());
        peers(MetricsCatalog.RAFT_PEER_HEARTBEAT_SECONDS, peer -> peer.heartbeatNanos() / 1e9);
    }

    private static long stateIndicator(String state, StatsResponse stats) {
        return stats.raft().state().toLowerCase(Locale.ROOT).equals(state) ? 1 : 0;
    }

    /** @param value returns NaN if this node has no value for the peer */
    private void peers(MetricsCatalog metric, ToDoubleFunction<PeerStats> value) {
        metrics.perPeer(metric, () -> {
            Map<String, Double> byPeer = new TreeMap<>();
            for (PeerStats peer : peers.current()) {
                double known = value.applyAsDouble(peer);
                if (!Double.isNaN(known)) {
                    byPeer.put(peer.id(), known);
                }
            }
            return byPeer;
        });
    }

    private static double toDouble(Long known) {
        return known == null ? Double.NaN : known;
    }

    private void gauge(MetricsCatalog metric, ToLongFunction<StatsResponse> value) {
        metrics.gauge(metric, () -> value.applyAsLong(sample.current()));
    }

    /** Caches a value briefly, so that all gauges in one scrape share a single sample. */
    static final class CachedSample<T> {
        private static final long AGE_NANOS_MAX = 200_000_000;

        private final Supplier<T> source;
        private final LongSupplier nanoClock;
        private T last;
        private long sampledNanos;

        CachedSample(Supplier<T> source, LongSupplier nanoClock) {
            this.source = source;
            this.nanoClock = nanoClock;
        }

        synchronized T current() {
            long current = nanoClock.getAsLong();
            if (last == null || current - sampledNanos > AGE_NANOS_MAX) {
                last = source.get();
                sampledNanos = current;
            }
            return last;
        }
    }
}
