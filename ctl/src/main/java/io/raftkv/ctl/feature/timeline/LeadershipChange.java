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

    /** @param everyNode whether all nodes have told their events: only then is a gap a time without a leader */
    List<TimelineEntry> entries(boolean everyNode) {
        if (won == null) {
            return List.of(everyNode ? leaderless() : end.entry());
        }
        boolean again = won.node().equals(before);
        TimelineEntry entry = TimelineEntry.at(
                        won.time(),
                        TimelineCategory.LEADER,
                        TimelineSeverity.WARNING,
                        won.node(),
                        "a leader was elected")
                .saying(won.node() + " became leader"
                        + (before == null ? "" : again ? " again" : ", replacing " + before)
                        + won.detail("term").map(term -> " (term " + term + ")").orElse(""));
        if (end == null || end.is(HistoryEvent.VANISHED) || !everyNode) {
            return List.of(entry);
        }
        Duration gap = Duration.between(end.time(), won.time());
        if (gap.compareTo(LeadershipHistory.ELECTION_MAX) > 0) {
            return List.of(leaderless(), entry);
        }
        return List.of(
                gap.toSeconds() < 1 ? entry : entry.adding(", after " + HumanDuration.of(gap) + " without a leader"));
    }

    private TimelineEntry leaderless() {
        return TimelineEntry.at(
                        end.time(),
                        TimelineCategory.LEADER,
                        TimelineSeverity.FAILURE,
                        null,
                        "the cluster had no leader")
                .adding(" after " + before + " lost leadership")
                .lasting(won == null ? null : won.time());
    }
}
