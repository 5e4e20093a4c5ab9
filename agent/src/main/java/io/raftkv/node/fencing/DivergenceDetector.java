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
    private static final int KEPT = 16;

    private final String selfId;
    private final Supplier<Set<String>> voters;
    private final Consumer<HealthProblem> outvoted;
    private final Consumer<Boolean> differs;
    private final NavigableMap<Long, String> own = new TreeMap<>();
    private final NavigableMap<Long, Map<String, String>> others = new TreeMap<>();
    private final Map<String, String> instances = new HashMap<>();
    private volatile StateHashSample latest;
    private volatile Alarm alarm;
    /** The highest index at which a majority had this node's state. So a difference before that was not its fault. */
    private long sharedIndex;

    private boolean saidToDiffer;

    /**
     * @param voters ids of the present voters
     * @param outvoted called when a majority has a different state from this node, which must then stop serving
     * @param differs called when it changes whether this node's state differs from others without a majority on its side
     */
    public DivergenceDetector(
            String selfId, Supplier<Set<String>> voters, Consumer<HealthProblem> outvoted, Consumer<Boolean> differs) {
        this.selfId = selfId;
        this.voters = voters;
        this.outvoted = outvoted;
        this.differs = differs;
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
    public synchronized StateHashSample comparable(Long index) {
        String hash = index == null ? null : own.get(index);
        return hash == null ? latest : new StateHashSample(index, hash);
    }

    /** That replicas differ; empty if no difference was seen. */
    public Optional<HealthProblem> alarm() {
        return Optional.ofNullable(alarm).map(Alarm::problem);
    }

    /** This node's hash at a multiple of the interval; on the apply thread. */
    public synchronized void own(long index, String hash) {
        own.put(index, hash);
        trim(own);
        latest = new StateHashSample(index, hash);
        compare(index);
    }

    public synchronized void heard(PeerHello hello) {
        if (!Objects.equals(hello.instanceId(), instances.put(hello.nodeId(), hello.instanceId()))) {
            forget(hello.nodeId());
        }
        if (hello.hashIndex() == null || hello.stateHash() == null) {
            return;
        }
        others.computeIfAbsent(hello.hashIndex(), index -> new HashMap<>()).put(hello.nodeId(), hello.stateHash());
        trim(others);
        compare(hello.hashIndex());
    }

    private void compare(long index) {
        String mine = own.get(index);
        Map<String, String> theirs = others.get(index);
        if (mine == null || theirs == null) {
            return;
        }
        Set<String> voting = voters.get();
        Map<String, Integer> votes = new TreeMap<>();
        Set<String> heard = new TreeSet<>(theirs.keySet());
        heard.add(selfId);
        theirs.forEach((id, hash) -> votes.merge(hash, voting.contains(id) ? 1 : 0, Integer::sum));
        votes.merge(mine, voting.contains(selfId) ? 1 : 0, Integer::sum);
        int majority = new Quorum(voting.size()).majority();
        if (votes.get(mine) >= majority) {
            sharedIndex = Math.max(sharedIndex, index);
        }
        if (votes.size() == 1) {
            agreed(index, heard.containsAll(voting));
        } else {
            raise(index, mine, theirs);
            if (votes.entrySet().stream()
                    .anyMatch(vote -> !vote.getKey().equals(mine) && vote.getValue() >= majority)) {
                outvoted.accept(new HealthProblem(
                        HealthProblem.DIVERGED,
                        selfId + " has different data from the majority at index " + index + ", so it stopped serving",
                        "restart it; it then rebuilds its data from snapshot and log. If it differs again, "
                                + ReplaceRemedy.of(selfId)));
            }
        }
        sayWhetherDiffers(alarm != null && alarm.index() > sharedIndex);
    }

    private void raise(long index, String mine, Map<String, String> theirs) {
        String text = "replicas differ at index " + index + ": " + selfId + "=" + mine + " "
                + new TreeMap<>(theirs)
                        .entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
        Map<String, String> details = new TreeMap<>(Map.of("index", Long.toString(index), "hash." + selfId, mine));
        theirs.forEach((id, hash) -> details.put("hash." + id, hash));
        if (alarm == null) {
            log.error("replicas differ index={} own_hash={} hashes={}", index, mine, theirs);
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

    private void agreed(long index, boolean allHeard) {
        if (alarm != null && allHeard && index > alarm.index()) {
            alarm = null;
            log.warn("replicas agree again index={}", index);
        }
    }

    private void sayWhetherDiffers(boolean now) {
        if (now != saidToDiffer) {
            saidToDiffer = now;
            differs.accept(now);
        }
    }

    /** A member with another data directory got its data from the others: what it had before counts no longer. */
    private void forget(String nodeId) {
        others.values().forEach(hashes -> hashes.remove(nodeId));
        if (alarm != null
                && others.getOrDefault(alarm.index(), Map.of()).values().stream()
                        .allMatch(hash -> hash.equals(own.get(alarm.index())))) {
            alarm = null;
            log.warn("no replica differs any more replaced={}", nodeId);
            sayWhetherDiffers(false);
        }
    }

    private static void trim(NavigableMap<Long, ?> samples) {
        while (samples.size() > KEPT) {
            samples.pollFirstEntry();
        }
    }
}
