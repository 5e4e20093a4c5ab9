package io.raftkv.history;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.metrics.HistogramCounts;
import io.raftkv.metrics.MetricsCatalog;
import io.raftkv.node.member.PeerStats;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Passes a running node's current state to the event detectors. Not thread-safe. */
final class EventPoller {
    private static final double MEDIAN = 0.5;

    private final MetricsSampler source;
    private final ProblemSampler problemSource;
    private final ProblemDetector problemEvents = new ProblemDetector();
    private final EventDetector nodeEvents;
    private final ClusterEventDetector clusterEvents;
    private final SlowFsyncDetector slowFsyncs = new SlowFsyncDetector();
    private HistogramCounts previousFsyncs = HistogramCounts.NONE;

    /** @param earlier the events of previous processes */
    EventPoller(MetricsSampler source, ProblemSampler problemSource, List<HistoryEvent> earlier) {
        this.source = source;
        this.clusterEvents = new ClusterEventDetector(source.cluster()::removalTime);
        this.problemSource = problemSource;
        this.nodeEvents = new EventDetector(earlier);
    }

    /** Returns the events since the previous call. */
    List<HistoryEvent> poll(Instant now) {
        LeaderResponse leader = source.cluster().leader();
        List<PeerStats> peers = source.cluster().peers();
        boolean isLeader = leader.state().equals(MetricsSampler.LEADER);
        List<HealthProblem> problems = problemSource.sample(now, isLeader);
        List<HistoryEvent> events = new ArrayList<>(problemEvents.detect(now, problems));
        events.addAll(
                nodeEvents.detect(now, problems, () -> source.node().stats().disk(), isLeader ? peers : List.of()));
        if (!problemEvents.isFenced()) {
            events.addAll(clusterEvents.detect(now, !leader.leader().isEmpty(), peers));
        }
        HistogramCounts fsyncs = source.metrics().bucketCounts(MetricsCatalog.WAL_FSYNC);
        slowFsyncs
                .detect(now, Duration.ofNanos(fsyncs.since(previousFsyncs).percentile(MEDIAN)))
                .ifPresent(events::add);
        previousFsyncs = fsyncs;
        return events;
    }

    /** Returns the events that must be recorded before the process exits. */
    List<HistoryEvent> finish() {
        return problemEvents.finish();
    }
}
