package io.raftkv.node.fencing;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.Quorum;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.node.bootstrap.ReplaceRemedy;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects divergence between replicas by comparing state hashes. Each node keeps its hashes at the last few multiples
 * of an index interval and sends one in its hello. Two different hashes at one index mean that replicas have diverged,
 * which must never happen.
 *
 * <p>Every node that sees a mismatch raises an alarm, and nodes that are not in a majority also report that their own
 * data differs. A node stops serving only if a majority of the current voters agree on a different hash, so at most a
 * minority stops. With two voters, or if no hash has a majority, the correct state is unknown and no node stops.
 * Nonvoters and non-members are not counted. The alarm clears when all voters agree at a later index, or when the
 * divergent nodes have new data directories. Thread-safe.
 */
public final class DivergenceDetector {
    /** Replicas are compared at applied indexes that are multiples of this interval. */
    public static final long INTERVAL_ENTRIES = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger(DivergenceDetector.class);
    private static final int RETAINED_SAMPLES = 16;

    private final String selfId;
    private final Supplier<Set<String>> voters;
    private final Consumer<HealthProblem> onOutvoted;
    private final Consumer<Boolean> onDivergenceChange;
    private final NavigableMap<Long, String> localSample = new TreeMap<>();
    private final NavigableMap<Long, Map<String, String>> peerHashes = new TreeMap<>();
    private final Map<String, String> instances = new HashMap<>();
    private volatile StateHashSample latest;
    private volatile Alarm alarm;
    /**
     * The highest index at which a majority shared this node's state. An earlier mismatch was therefore another node's
     * fault.
     */
    private long lastMajorityIndex;

    private boolean reportedDivergent;

    /**
     * @param voters the IDs of the current voters
     * @param onOutvoted called when a majority has a different state, after which this node must stop serving
     * @param onDivergenceChange called when this node starts or stops differing from other nodes without being in a
     *     majority
     */
    public DivergenceDetector(
            String selfId,
            Supplier<Set<String>> voters,
            Consumer<HealthProblem> onOutvoted,
            Consumer<Boolean> onDivergenceChange) {
        this.selfId = selfId;
        this.voters = voters;
        this.onOutvoted = onOutvoted;
        this.onDivergenceChange = onDivergenceChange;
    }

    private record Alarm(long index, HealthProblem problem) {}

    /** Returns this node's latest sample, or {@code null}. */
    public StateHashSample latest() {
        return latest;
    }

    /**
     * Returns the sample at the requested index, so that the requester can tally responses from several members.
     * Returns the latest sample if this node has not reached that index or no longer retains it.
     *
     * @param index the index of the requester's latest sample, or {@code null} if it has none
     */
    public synchronized StateHashSample sampleFor(Long index) {
        String hash = index == null ? null : localSample.get(index);
        return hash == null ? latest : new StateHashSample(index, hash);
    }

    /** Returns the divergence alarm, or empty if no mismatch was seen. */
    public Optional<HealthProblem> alarm() {
        return Optional.ofNullable(alarm).map(Alarm::problem);
    }

    /** Records this node's hash at a multiple of the interval. Called on the apply thread. */
    public synchronized void localSample(long index, String hash) {
        localSample.put(index, hash);
        trim(localSample);
        latest = new StateHashSample(index, hash);
        compare(index);
    }

    public synchronized void onHello(PeerHello hello) {
        if (!Objects.equals(hello.instanceId(), instances.put(hello.nodeId(), hello.instanceId()))) {
            discardHashes(hello.nodeId());
        }
        if (hello.hashIndex() == null || hello.stateHash() == null) {
            return;
        }
        peerHashes.computeIfAbsent(hello.hashIndex(), index -> new HashMap<>()).put(hello.nodeId(), hello.stateHash());
        trim(peerHashes);
        compare(hello.hashIndex());
    }

    private void compare(long index) {
        String localHash = localSample.get(index);
        Map<String, String> remoteHashes = peerHashes.get(index);
        if (localHash == null || remoteHashes == null) {
            return;
        }
        Set<String> voting = voters.get();
        Map<String, Integer> votes = new TreeMap<>();
        Set<String> onHello = new TreeSet<>(remoteHashes.keySet());
        onHello.add(selfId);
        remoteHashes.forEach((id, hash) -> votes.merge(hash, voting.contains(id) ? 1 : 0, Integer::sum));
        votes.merge(localHash, voting.contains(selfId) ? 1 : 0, Integer::sum);
        int majority = new Quorum(voting.size()).majority();
        if (votes.get(localHash) >= majority) {
            lastMajorityIndex = Math.max(lastMajorityIndex, index);
        }
        if (votes.size() == 1) {
            clearAlarmIfAgreed(index, onHello.containsAll(voting));
        } else {
            raiseAlarm(index, localHash, remoteHashes);
            if (votes.entrySet().stream()
                    .anyMatch(vote -> !vote.getKey().equals(localHash) && vote.getValue() >= majority)) {
                onOutvoted.accept(new HealthProblem(
                        HealthProblem.DIVERGED,
                        selfId + " has different data from the majority at index " + index + ", so it stopped serving",
                        "restart it; it then rebuilds its data from snapshot and log. If it differs again, "
                                + ReplaceRemedy.of(selfId)));
            }
        }
        reportDivergence(alarm != null && alarm.index() > lastMajorityIndex);
    }

    private void raiseAlarm(long index, String localHash, Map<String, String> remoteHashes) {
        String text = "replicas differ at index " + index + ": " + selfId + "=" + localHash + " "
                + new TreeMap<>(remoteHashes)
                        .entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
        Map<String, String> details = new TreeMap<>(Map.of("index", Long.toString(index), "hash." + selfId, localHash));
        remoteHashes.forEach((id, hash) -> details.put("hash." + id, hash));
        if (alarm == null) {
            LOG.error("replicas differ index={} own_hash={} hashes={}", index, localHash, remoteHashes);
        }
        if (alarm == null || alarm.index() < index) {
            alarm = new Alarm(
                    index,
                    new HealthProblem(
                            HealthProblem.REPLICAS_DIFFER,
                            text,
                            "replace the member that differs (raftkvctl runbook show replace; in containers: raftkvctl runbook show containers)",
                            details));
        }
    }

    private void clearAlarmIfAgreed(long index, boolean allReported) {
        if (alarm != null && allReported && index > alarm.index()) {
            alarm = null;
            LOG.warn("replicas agree again index={}", index);
        }
    }

    private void reportDivergence(boolean divergent) {
        if (divergent != reportedDivergent) {
            reportedDivergent = divergent;
            onDivergenceChange.accept(divergent);
        }
    }

    /** Discards the hashes of a member with a new data directory, since it has copied its data from other members. */
    private void discardHashes(String nodeId) {
        peerHashes.values().forEach(hashes -> hashes.remove(nodeId));
        if (alarm != null
                && peerHashes.getOrDefault(alarm.index(), Map.of()).values().stream()
                        .allMatch(hash -> hash.equals(localSample.get(alarm.index())))) {
            alarm = null;
            LOG.warn("no replica differs any more replaced={}", nodeId);
            reportDivergence(false);
        }
    }

    private static void trim(NavigableMap<Long, ?> samples) {
        while (samples.size() > RETAINED_SAMPLES) {
            samples.pollFirstEntry();
        }
    }
}
