package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.service.history.LeadershipChange;
import io.raftkv.ctl.service.history.NodeEvent;
import java.time.Duration;
import java.util.List;

/** Describes a change of leader for the timeline. The components are those of {@link LeadershipChange}. */
record LeadershipChangeFormatter(String before, NodeEvent end, NodeEvent won) {
    /**
     * Returns the timeline entries.
     *
     * @param allNodesReported whether all nodes reported their events; only then does a gap prove that there was no
     *     leader
     */
    List<TimelineEntry> entries(boolean allNodesReported) {
        if (won == null) {
            return List.of(allNodesReported ? leaderless() : new NodeEventFormatter(end).entry());
        }
        boolean reelected = won.node().equals(before);
        TimelineEntry entry = TimelineEntry.at(
                        won.time(),
                        TimelineCategory.LEADER,
                        TimelineSeverity.WARNING,
                        won.node(),
                        "a leader was elected")
                .withText(won.node() + " became leader"
                        + (before == null ? "" : reelected ? " again" : ", replacing " + before)
                        + won.detail("term").map(term -> " (term " + term + ")").orElse(""));
        if (end == null || end.is(HistoryEvent.VANISHED) || !allNodesReported) {
            return List.of(entry);
        }
        Duration gap = Duration.between(end.time(), won.time());
        if (gap.compareTo(LeadershipChange.ELECTION_MAX) > 0) {
            return List.of(leaderless(), entry);
        }
        return List.of(
                gap.toSeconds() < 1
                        ? entry
                        : entry.append(", after " + HumanDuration.format(gap) + " without a leader"));
    }

    private TimelineEntry leaderless() {
        return TimelineEntry.clusterOutage(end.time(), "the cluster had no leader")
                .append(" after " + before + " lost leadership")
                .withEnd(won == null ? null : won.time());
    }
}
