package io.raftkv.ctl.timeline;

import io.raftkv.api.HistoryApi.Event;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.timeline.Entry.Kind;
import io.raftkv.ctl.timeline.Entry.Weight;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Who led when: the end of one leader and the election of the next are one change. */
final class Leadership {
    /** No election takes this long, so a longer time without a leader is a line of its own. */
    private static final Duration ELECTION_MAX = Duration.ofSeconds(30);

    private Leadership() {}

    /**
     * @param before who led until then; {@code null} if that is not known
     * @param end of that leadership; {@code null} if the old leader had not noticed, or did not tell
     * @param won {@code null} if nobody is known to have followed
     */
    record Change(String before, NodeEvent end, NodeEvent won) {
        Instant time() {
            return won == null ? end.time() : won.time();
        }

        /** Whether the old leader gave way, as it does when it is asked to. */
        boolean isOrderly() {
            return before == null || (end != null && (end.is(Event.LEADER_LOST) || end.is(Event.STOPPED)));
        }

        /** @param everyNode whether all nodes have told their events: only then is a gap a time without a leader */
        List<Entry> entries(boolean everyNode) {
            if (won == null) {
                return List.of(everyNode ? leaderless() : end.entry());
            }
            boolean again = won.node().equals(before);
            Entry entry = Entry.at(won.time(), Kind.LEADER, Weight.WARNING, won.node(), "a leader was elected")
                    .saying(won.node() + " became leader"
                            + (before == null ? "" : again ? " again" : ", replacing " + before)
                            + won.detail("term")
                                    .map(term -> " (term " + term + ")")
                                    .orElse(""));
            if (end == null || end.is(Event.VANISHED) || !everyNode) {
                return List.of(entry);
            }
            Duration gap = Duration.between(end.time(), won.time());
            if (gap.compareTo(ELECTION_MAX) > 0) {
                return List.of(leaderless(), entry);
            }
            return List.of(
                    gap.toSeconds() < 1
                            ? entry
                            : entry.adding(", after " + HumanDuration.of(gap) + " without a leader"));
        }

        private Entry leaderless() {
            return Entry.at(end.time(), Kind.LEADER, Weight.FAILURE, null, "the cluster had no leader")
                    .adding(" after " + before + " lost leadership")
                    .lasting(won == null ? null : won.time());
        }
    }

    static List<Change> of(List<NodeEvent> events) {
        List<Change> changes = new ArrayList<>();
        String leader = null;
        NodeEvent end = null;
        for (NodeEvent event : events) {
            if (event.is(Event.LEADER_WON)) {
                changes.add(new Change(leader, end, event));
                leader = event.node();
                end = null;
            } else if (event.is(Event.LEADER_LOST) && leader == null) {
                leader = event.node();
                end = event;
            } else if (end == null && event.node().equals(leader) && ends(event)) {
                end = event;
            }
        }
        if (end != null && end.is(Event.LEADER_LOST)) {
            changes.add(new Change(leader, end, null));
        }
        return changes;
    }

    private static boolean ends(NodeEvent event) {
        return event.is(Event.LEADER_LOST) || event.endsProcess();
    }
}
