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
 * Compares replicas. Every node keeps the state hash at the last few multiples of an interval, and sends one of them in
 * its hello. Two different hashes for one index mean that replicas differ, which must never happen.
 *
 * <p>Every node that sees a difference raises the alarm, and those without a majority on their side say that their data
 * differs. A node stops serving only when a majority of the present voters agree on a hash that differs from its own. So
 * never more than a minority stops. With two voters, or when no hash has a majority, no node stops, because nobody can
 * say who is right. Nonvoters and strangers do not count. The alarm ends when all voters agree at a later index, or when
 * whoever differed has begun anew. Safe for any thread.
 */
public final class DivergenceDetector {
    /** Replicas are compared where the applied index is a multiple of this. */
    public static final long INTERVAL_ENTRIES = 100_000;

    private static final Logger log = LoggerFactory.getLogger(DivergenceDetector.class);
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
    /** The highest index at which a majority had this node's state. So a difference before that was not its fault. */
    private long lastMajorityIndex;

    private boolean reportedDivergent;

    /**
     * @param voters ids of the present voters
     * @param onOutvoted called when a majority has a different state from this node, which must then stop serving
     * @param onDivergenceChange called when it changes whether this node's state differs from others without a majority on its side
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

    /** The newest own sample, or {@code null}. */
    public StateHashSample latest() {
        return latest;
    }

    /**
     * The hash to send to a member that compares at this index: the hash at that index, so that the answers of several
     * members can be counted together. If this node has not reached it yet, or left it far behind: its newest one.
     *
     * @param index where the asking member's newest sample is, {@code null} when it has none
     */
    public synchronized StateHashSample sampleFor(Long index) {
        String hash = index == null ? null : localSample.get(index);
        return hash == null ? latest : new StateHashSample(index, hash);
    }

    /** That replicas differ; empty if no difference was seen. */
    public Optional<HealthProblem> alarm() {
        return Optional.ofNullable(alarm).map(Alarm::problem);
    }

    /** This node's hash at a multiple of the interval; on the apply thread. */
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
            log.error("replicas differ index={} own_hash={} hashes={}", index, localHash, remoteHashes);
        }
        if (alarm == null || alarm.index() < index) {
            alarm = new Alarm(
                    index,
                    new HealthProblem(
                            HealthProblem.REPLICAS_DIFFER,
                            text,
                            "replace the member that differs (raftkvctl runbook show replace)",
                            details));
        }
    }

    private void clearAlarmIfAgreed(long index, boolean allReported) {
        if (alarm != null && allReported && index > alarm.index()) {
            alarm = null;
            log.warn("replicas agree again index={}", index);
        }
    }

    private void reportDivergence(boolean divergent) {
        if (divergent != reportedDivergent) {
            reportedDivergent = divergent;
            onDivergenceChange.accept(divergent);
        }
    }

    /** A member with another data directory got its data from the others: what it had before counts no longer. */
    private void discardHashes(String nodeId) {
        peerHashes.values().forEach(hashes -> hashes.remove(nodeId));
        if (alarm != null
                && peerHashes.getOrDefault(alarm.index(), Map.of()).values().stream()
                        .allMatch(hash -> hash.equals(localSample.get(alarm.index())))) {
            alarm = null;
            log.warn("no replica differs any more replaced={}", nodeId);
            reportDivergence(false);
        }
    }

    private static void trim(NavigableMap<Long, ?> samples) {
        while (samples.size() > RETAINED_SAMPLES) {
            samples.pollFirstEntry();
        }
    }
}
