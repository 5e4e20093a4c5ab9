package io.raftkv.metrics;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Metrics for the elections, proposals and Raft latencies that this node observes. */
public final class RaftMetrics {
    private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(15);
    private static final int RECENT_MAX = 1_000;

    private final LongAdder leaderChanges;
    /** The {@link System#nanoTime} of each recent leader change. */
    private final Deque<Long> recentLeaderChanges = new ArrayDeque<>();

    private final Deque<Long> recentLeadershipReturns = new ArrayDeque<>();
    private final LongAdder electionsWon;
    private final LongAdder voterSwaps;
    private final LongAdder pending = new LongAdder();
    private final LongAdder committed;
    private final LongAdder failed;
    private final Map<ProposalFailure, LongAdder> failuresByReason = new EnumMap<>(ProposalFailure.class);
    private final AdderHistogram commit;
    private final AdderHistogram apply;
    private final AdderHistogram readIndex;
    private volatile boolean diverged;
    private volatile double lastHangSeconds;

    RaftMetrics(Metrics metrics) {
        leaderChanges = metrics.counter(MetricsCatalog.RAFT_LEADER_CHANGES);
        electionsWon = metrics.counter(MetricsCatalog.RAFT_ELECTIONS, "won");
        voterSwaps = metrics.counter(MetricsCatalog.RAFT_VOTER_SWAPS);
        committed = metrics.counter(MetricsCatalog.RAFT_PROPOSALS, "committed");
        failed = metrics.counter(MetricsCatalog.RAFT_PROPOSALS, "failed");
        for (ProposalFailure failure : ProposalFailure.values()) {
            String label = failure.name().toLowerCase(Locale.ROOT);
            failuresByReason.put(failure, metrics.counter(MetricsCatalog.RAFT_PROPOSALS_FAILED, label));
        }
        commit = metrics.histogram(MetricsCatalog.RAFT_COMMIT_DURATION, HistogramBuckets.LATENCY);
        apply = metrics.histogram(MetricsCatalog.RAFT_APPLY_DURATION, HistogramBuckets.LATENCY);
        readIndex = metrics.histogram(MetricsCatalog.RAFT_READ_INDEX_DURATION, HistogramBuckets.LATENCY);
        metrics.gauge(MetricsCatalog.RAFT_RECENT_LEADER_CHANGES, () -> countRecent(recentLeaderChanges));
        metrics.gauge(MetricsCatalog.RAFT_RECENT_LEADERSHIP_RETURNS, () -> countRecent(recentLeadershipReturns));
        metrics.gauge(MetricsCatalog.RAFT_PROPOSALS_PENDING, pending::sum);
        metrics.gauge(MetricsCatalog.REPLICA_DIVERGENCE, () -> diverged ? 1 : 0);
        metrics.gauge(MetricsCatalog.HANG, () -> lastHangSeconds);
    }

    /** @param epochSeconds the time at which this node's agent last exited because it hung, or 0 if it never has */
    public void setLastHangTime(double epochSeconds) {
        lastHangSeconds = epochSeconds;
    }

    public void leaderChanged() {
        leaderChanges.increment();
        addRecent(recentLeaderChanges);
    }

    public void leadershipReturned() {
        addRecent(recentLeadershipReturns);
    }

    private synchronized void addRecent(Deque<Long> times) {
        times.add(System.nanoTime());
        if (times.size() > RECENT_MAX) {
            times.remove();
        }
    }

    public long leaderChanges() {
        return leaderChanges.sum();
    }

    private synchronized int countRecent(Deque<Long> times) {
        long now = System.nanoTime();
        times.removeIf(then -> now - then > RECENT_NANOS);
        return times.size();
    }

    /** Records that this node won an election. */
    public void elected() {
        electionsWon.increment();
    }

    public void voterSwapped() {
        voterSwaps.increment();
    }

    public void proposed() {
        pending.increment();
    }

    public void committed() {
        pending.decrement();
        committed.increment();
    }

    public void failed(ProposalFailure failure) {
        pending.decrement();
        failed.increment();
        failuresByReason.get(failure).increment();
    }

    public void recordCommitLatency(long nanos) {
        commit.observe(nanos);
    }

    public void recordApplyLatency(long nanos) {
        apply.observe(nanos);
    }

    public void recordReadIndexLatency(long nanos) {
        readIndex.observe(nanos);
    }

    /** Sets whether this node's state has diverged from the other replicas. */
    public void diverged(boolean now) {
        diverged = now;
    }
}
