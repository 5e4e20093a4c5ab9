package io.raftkv.raft.jraft;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.entity.PeerId;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/**
 * Reads each member's replication progress from the engine's replicator gauges. The engine reports only whether a
 * member responded within the leader's lease, so the last contact time is accurate to one election timeout, and only if
 * it is polled regularly.
 */
final class ReplicationProgressReader {
    private static final long UNKNOWN = 0;
    private static final long NEVER = -1;
    /** Ordinal of {@code Replicator.RunningState.INSTALLING_SNAPSHOT}, which is not public. */
    private static final long INSTALLING_SNAPSHOT = 3;

    private final Node node;
    private final String groupId;
    private final ToLongFunction<PeerId> fsyncedIndex;
    private final Map<PeerId, Long> lastAliveNanos = new ConcurrentHashMap<>();

    ReplicationProgressReader(Node node, String groupId, ToLongFunction<PeerId> fsyncedIndex) {
        this.node = node;
        this.groupId = groupId;
        this.fsyncedIndex = fsyncedIndex;
    }

    /** Returns each peer's progress, or an empty map unless this node is the leader. */
    Map<PeerAddress, PeerProgress> read() {
        MetricRegistry registry = node.getNodeMetrics().getMetricRegistry();
        Map<PeerAddress, PeerProgress> result = new HashMap<>();
        try {
            Set<PeerId> alive = new HashSet<>(node.listAlivePeers());
            alive.addAll(node.listAliveLearners());
            for (List<PeerId> peers : List.of(node.listPeers(), node.listLearners())) {
                for (PeerId peer : peers) {
                    if (!peer.equals(node.getNodeId().getPeerId())) {
                        long matchIndex = matchIndex(registry, peer);
                        result.put(
                                PeerConverter.fromEngine(peer),
                                new PeerProgress(
                                        matchIndex,
                                        Math.min(matchIndex, fsyncedIndex.applyAsLong(peer)),
                                        sinceContactMillis(peer, alive.contains(peer) && hasResponded(registry, peer)),
                                        isInstalling(registry, peer)));
                    }
                }
            }
            return result;
        } catch (IllegalStateException e) {
            // This node lost leadership during the call.
            return Map.of();
        }
    }

    /**
     * Returns the match index, which is known only while replicating. Before the first response, the engine assumes
     * that the member has the entire log.
     */
    private long matchIndex(MetricRegistry registry, PeerId peer) {
        long state = gauge(registry, name(peer) + "state");
        return state == Replicator.State.Replicate.ordinal() ? gauge(registry, name(peer) + "next-index") - 1 : UNKNOWN;
    }

    /**
     * Returns whether the member has responded. A new leader initially considers all members alive, but sends entries
     * or a snapshot only after a response.
     */
    private boolean hasResponded(MetricRegistry registry, PeerId peer) {
        return gauge(registry, name(peer) + "append-entries-times") > 0
                || gauge(registry, name(peer) + "install-snapshot-times") > 0;
    }

    /**
     * Checks the running state, because one late heartbeat changes the replicator's state even though the snapshot
     * transfer continues.
     */
    private boolean isInstalling(MetricRegistry registry, PeerId peer) {
        try {
            return gauge(registry, name(peer) + "running-state") == INSTALLING_SNAPSHOT;
        } catch (NullPointerException nothingSentYet) {
            return false;
        }
    }

    private String name(PeerId peer) {
        return "replicator-" + groupId + "/" + peer + ".";
    }

    private static long gauge(MetricRegistry registry, String name) {
        return registry.getMetrics().get(name) instanceof Gauge<?> gauge && gauge.getValue() instanceof Long value
                ? value
                : UNKNOWN;
    }

    private long sinceContactMillis(PeerId peer, boolean alive) {
        long now = System.nanoTime();
        if (alive) {
            lastAliveNanos.put(peer, now);
            return 0;
        }
        Long last = lastAliveNanos.get(peer);
        return last == null ? NEVER : TimeUnit.NANOSECONDS.toMillis(now - last);
    }
}
