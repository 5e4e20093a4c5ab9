package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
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
public record LeadershipChange(String before, NodeEvent end, NodeEvent won) {
    /** Elections are shorter than this, so a longer period without a leader gets its own entry. */
    public static final Duration ELECTION_MAX = Duration.ofSeconds(30);

    public Instant time() {
        return won == null ? end.time() : won.time();
    }

    /** Returns whether the previous leader stepped down, as it does on request. */
    public boolean isOrderly() {
        return before == null || (end != null && (end.is(HistoryEvent.LEADER_LOST) || end.is(HistoryEvent.STOPPED)));
    }

    /** Splits this change in two if a node whose history is lost may have been the leader in between. */
    public List<LeadershipChange> splitAround(List<LostHistory> lost) {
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
    public boolean isComplete(List<LostHistory> lost) {
        return end == null || lost.stream().noneMatch(history -> history.until().isAfter(end.time()));
    }
}
