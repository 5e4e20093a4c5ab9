package io.raftkv.http.server;

import io.raftkv.api.node.StatsResponse;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.metrics.Metrics;
import io.raftkv.metrics.MetricsCatalogue;
import io.raftkv.node.NodeService;
import io.raftkv.node.member.ClusterService;
import io.raftkv.node.member.PeerStats;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** Shows the figures of {@code /stats} as metrics, so that the two never disagree. */
final class NodeGauges {
    private static final List<String> STATES = List.of("leader", "follower", "candidate", "learner");

    private final Metrics metrics;
    private final Sample<StatsResponse> sample;
    private final Sample<List<PeerStats>> peers;

    private NodeGauges(Metrics metrics, NodeService node, ClusterService cluster) {
        this.metrics = metrics;
        this.sample = new Sample<>(node::stats, System::nanoTime);
        this.peers = new Sample<>(cluster::peers, System::nanoTime);
    }

    static void register(Metrics metrics, NodeService node, ClusterService cluster, boolean cacheExpires) {
        NodeGauges gauges = new NodeGauges(metrics, node, cluster);
        gauges.storage(cacheExpires);
        gauges.log();
        gauges.raft();
        metrics.gauge(MetricsCatalogue.DISK_STALL, () -> node.diskStall().toSeconds());
        VersionResponse version = node.version();
        metrics.gauge(
                MetricsCatalogue.BUILD_INFO,
                () -> 1,
                known(version.version()),
                known(version.revision()),
                known(version.java()));
    }

    private static String known(String text) {
        return text == null || text.isEmpty() ? "unknown" : text;
    }

    private void storage(boolean cacheExpires) {
        gauge(MetricsCatalogue.STORAGE_KEYS, stats -> stats.store().keyCount());
        gauge(MetricsCatalogue.STORAGE_VALUE_BYTES, stats -> stats.store().dataBytes());
        gauge(MetricsCatalogue.CACHE_ENTRIES, stats -> stats.cache().entries());
        gauge(MetricsCatalogue.CACHE_MAX_ENTRIES, stats -> stats.cache().maxEntries());
        gauge(MetricsCatalogue.CACHE_BYTES, stats -> stats.cache().bytes());
        metrics.counter(
                MetricsCatalogue.CACHE_EVICTIONS,
                () -> sample.now().cache().evictions(),
                cacheExpires ? "mixed" : "size");
        gauge(MetricsCatalogue.DISK_FREE, stats -> stats.disk().freeBytes());
        gauge(MetricsCatalogue.DISK_SIZE, stats -> stats.disk().totalBytes());
    }

    private void log() {
        gauge(MetricsCatalogue.WAL_SIZE, stats -> stats.wal().sizeBytes());
        gauge(MetricsCatalogue.WAL_SEGMENTS, stats -> stats.wal().segments());
        gauge(MetricsCatalogue.SNAPSHOT_SIZE, stats -> stats.snapshot().lastSizeBytes());
        gauge(MetricsCatalogue.SNAPSHOT_LAST_INDEX, stats -> stats.snapshot().lastIndex());
        metrics.gauge(
                MetricsCatalogue.SNAPSHOT_LAST_SUCCESS,
                () -> sample.now().snapshot().lastTimestampMillis() / 1000.0);
    }

    private void raft() {
        gauge(MetricsCatalogue.RAFT_IS_LEADER, stats -> isIn("leader", stats));
        gauge(
                MetricsCatalogue.RAFT_HAS_LEADER,
                stats -> known(stats.raft().leader()).equals("unknown") ? 0 : 1);
        for (String state : STATES) {
            metrics.gauge(MetricsCatalogue.RAFT_STATE, () -> isIn(state, sample.now()), state);
        }
        gauge(MetricsCatalogue.RAFT_TERM, stats -> stats.raft().term());
        gauge(MetricsCatalogue.RAFT_COMMIT_INDEX, stats -> stats.raft().commitIndex());
        gauge(MetricsCatalogue.RAFT_APPLIED_INDEX, stats -> stats.raft().appliedIndex());
        gauge(MetricsCatalogue.RAFT_LAST_INDEX, stats -> stats.raft().lastIndex());
        gauge(MetricsCatalogue.RAFT_LOG_ENTRIES, stats -> stats.raft().logEntries());
        gauge(
                MetricsCatalogue.RAFT_PEERS,
                stats -> stats.raft().voters() + stats.raft().nonvoters());
        gauge(MetricsCatalogue.RAFT_VOTERS, stats -> stats.raft().voters());
        gauge(MetricsCatalogue.RAFT_FAILURE_TOLERANCE, stats -> stats.raft().tolerates());
        peers(MetricsCatalogue.RAFT_FOLLOWER_LAG, peer -> toDouble(peer.lag()));
        peers(MetricsCatalogue.RAFT_FOLLOWER_LAST_CONTACT, peer -> toDouble(peer.lastContactMillis()) / 1e3);
        peers(MetricsCatalogue.RAFT_PEER_SENT, peer -> peer.sentBytes());
        peers(MetricsCatalogue.RAFT_PEER_RECEIVED, peer -> peer.receivedBytes());
        peers(MetricsCatalogue.RAFT_PEER_ERRORS, peer -> peer.failures());
        peers(MetricsCatalogue.RAFT_PEER_HEARTBEATS, peer -> peer.heartbeats());
        peers(MetricsCatalogue.RAFT_PEER_HEARTBEAT_SECONDS, peer -> peer.heartbeatNanos() / 1e9);
    }

    private static long isIn(String state, StatsResponse stats) {
        return stats.raft().state().toLowerCase(Locale.ROOT).equals(state) ? 1 : 0;
    }

    /** @param value NaN where this node does not know it */
    private void peers(MetricsCatalogue metric, ToDoubleFunction<PeerStats> value) {
        metrics.perPeer(metric, () -> {
            Map<String, Double> byPeer = new TreeMap<>();
            for (PeerStats peer : peers.now()) {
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

    private void gauge(MetricsCatalogue metric, ToLongFunction<StatsResponse> value) {
        metrics.gauge(metric, () -> value.applyAsLong(sample.now()));
    }

    /** Figures that are looked at once for all the gauges of one scrape. */
    static final class Sample<T> {
        private static final long AGE_NANOS_MAX = 200_000_000;

        private final Supplier<T> source;
        private final LongSupplier nanoClock;
        private T last;
        private long takenNanos;

        Sample(Supplier<T> source, LongSupplier nanoClock) {
            this.source = source;
            this.nanoClock = nanoClock;
        }

        synchronized T now() {
            long now = nanoClock.getAsLong();
            if (last == null || now - takenNanos > AGE_NANOS_MAX) {
                last = source.get();
                takenNanos = now;
            }
            return last;
        }
    }
}
