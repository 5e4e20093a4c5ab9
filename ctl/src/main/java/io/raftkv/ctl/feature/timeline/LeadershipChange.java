package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.service.history.LostHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A change of leader.
 *
 * @param before the previous leader, or {@code null} if unknown
 * @param end the event that ended the previous leadership, or {@code null} if the previous leader did not detect or
 *     report it
 * @param won the election event, or {@code null} if no successor is known
 */
record LeadershipChange(String before, NodeEvent end, NodeEvent won) {
    /** Elections are shorter than this, so a longer period without a leader gets its own entry. */
    private static final Duration ELECTION_MAX = Duration.ofSeconds(30);

    Instant time() {
        return won == null ? end.time() : won.time();
    }

    /** Returns whether the previous leader stepped down, as it does on request. */
    boolean isOrderly() {
        return before == null || (end != null && (end.is(HistoryEvent.LEADER_LOST) || end.is(HistoryEvent.STOPPED)));
    }

    /**
     * Returns the timeline entries.
     *
     * @param allNodesReported whether all nodes reported their events; only then does a gap prove that there was no
     *     leader
     */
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
        if (gap.compareTo(ELECTION_MAX) > 0) {
            return List.of(leaderless(), entry);
        }
        return List.of(
                gap.toSeconds() < 1
                        ? entry
                        : entry.append(", after " + HumanDuration.format(gap) + " without a leader"));
    }

    /** Splits this change in two if a node whose history is lost may have been the leader in between. */
    List<LeadershipChange> splitAround(List<LostHistory> lost) {
        if (won == null || end == null || isComplete(lost) || isDirectSuccession()) {
            return List.of(this);
        }
        LeadershipChange election = new LeadershipChange(null, null, won);
        return end.is(HistoryEvent.LEADER_LOST)
                ? List.of(new LeadershipChange(before, end, null), election)
                : List.of(election);
    }

    private boolean isDirectSuccession() {
        return !won.node().equals(before)
                && Duration.between(end.time(), won.time()).compareTo(ELECTION_MAX) <= 0;
    }

    /** Returns whether no lost history extends into this change. */
    boolean isComplete(List<LostHistory> lost) {
        return end == null || lost.stream().noneMatch(history -> history.until().isAfter(end.time()));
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
