package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * @param before who led until then; {@code null} if that is not known
 * @param end of that leadership; {@code null} if the old leader had not noticed, or did not tell
 * @param won {@code null} if nobody is known to have followed
 */
record LeadershipChange(String before, NodeEvent end, NodeEvent won) {
    Instant time() {
        return won == null ? end.time() : won.time();
    }

    /** Whether the old leader gave way, as it does when it is asked to. */
    boolean isOrderly() {
        return before == null || (end != null && (end.is(HistoryEvent.LEADER_LOST) || end.is(HistoryEvent.STOPPED)));
    }

    /** @param allNodesReported whether all nodes have told their events: only then is a gap a time without a leader */
    List<TimelineEntry> entries(boolean allNodesReported) {
        if (won == null) {
            return List.of(allNodesReported ? leaderless() : end.entry());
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
        if (gap.compareTo(LeadershipHistory.ELECTION_MAX) > 0) {
            return List.of(leaderless(), entry);
        }
        return List.of(
                gap.toSeconds() < 1
                        ? entry
                        : entry.append(", after " + HumanDuration.format(gap) + " without a leader"));
    }

    private TimelineEntry leaderless() {
        return TimelineEntry.at(
                        end.time(),
                        TimelineCategory.LEADER,
                        TimelineSeverity.FAILURE,
                        null,
                        "the cluster had no leader")
                .append(" after " + before + " lost leadership")
                .withEnd(won == null ? null : won.time());
    }
}
