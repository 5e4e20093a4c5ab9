package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** One time that a node was away, from what it remembers itself and what the leaders noticed. */
final class Outage {
    /** The last sign of life is at most a minute early, and a leader needs some seconds to notice. */
    private static final Duration NOTICED_WITHIN = Duration.ofSeconds(90);

    /** A new leader has found out by then who does not answer it. */
    private static final Duration ROLL_CALL = Duration.ofSeconds(30);

    /** A new leader may date a silence from a moment before it has noted its election. */
    private static final Duration TAKING_OFFICE = Duration.ofSeconds(2);

    private final String node;
    private Instant since;
    private Instant until;

    // Each of these is null if there was no such event.
    private NodeEvent end;
    private NodeEvent silence;
    private NodeEvent failedStart;
    private NodeEvent start;
    private NodeEvent startBefore;

    private Outage(String node, Instant since) {
        this.node = node;
        this.since = since;
    }

    /** A start without a known end before it is an absence of no length. */
    static List<Outage> of(List<NodeEvent> events, List<LeadershipChange> changes, Set<String> members) {
        OutageTracker roll = new OutageTracker(members);
        events.forEach(roll::hear);
        roll.call(Instant.MAX);
        NavigableMap<Instant, LeadershipChange> byTime = new TreeMap<>();
        changes.forEach(change -> byTime.put(change.time(), change));
        roll.all.forEach(absence -> absence.placeBeforeElection(byTime));
        return roll.all;
    }

    /** A leader that dies is missed only after its successor is elected, but it was gone before. */
    private void placeBeforeElection(NavigableMap<Instant, LeadershipChange> changes) {
        if (silence != null && since.equals(silence.time())) {
            Optional.ofNullable(changes.floorEntry(since))
                    .map(Map.Entry::getValue)
                    .filter(change -> change.won() != null && isWithin(change.time(), since, ROLL_CALL))
                    .filter(change -> node.equals(change.before()) && !change.isOrderly())
                    .ifPresent(change -> since = change.time());
        }
    }

    private static boolean isWithin(Instant earlier, Instant later, Duration limit) {
        return Duration.between(earlier, later).compareTo(limit) <= 0;
    }

    String node() {
        return node;
    }

    Instant since() {
        return since;
    }

    /** {@code null} while it is away. */
    Instant until() {
        return until;
    }

    /** Whether it came back by a start, and nothing is known to have gone wrong. */
    boolean isOrderly() {
        return start != null && failedStart == null && (end == null || end.is(HistoryEvent.STOPPED));
    }

    boolean wasRunning() {
        return end != null || silence != null;
    }

    /** What its start changed, in words that follow "started"; the version also if the one before is not known. */
    String news() {
        if (start == null) {
            return "";
        }
        Optional<String> version = before("version");
        String now = start.detail("version")
                .filter(each -> !version.equals(Optional.of(each)))
                .map(each -> " with version " + each
                        + version.map(old -> " (was " + old + ")").orElse(""))
                .orElse("");
        boolean restored = before("epoch").isPresent() && !before("epoch").equals(start.detail("epoch"));
        return now
                + start.detail("epoch")
                        .filter(epoch -> restored)
                        .map(epoch -> " in the new epoch " + epoch)
                        .orElse("");
    }

    private Optional<String> before(String detail) {
        return Optional.ofNullable(startBefore).flatMap(event -> event.detail(detail));
    }

    /** @param down whether the node is a member that is away now */
    TimelineEntry entry(boolean down) {
        NodeEvent cause = end != null ? end : silence != null ? silence : failedStart;
        if (cause == null) {
            return TimelineEntry.at(since, TimelineCategory.NODE, TimelineSeverity.NOTICE, node, node + " started")
                    .adding(news());
        }
        TimelineEntry told = cause.entry();
        TimelineEntry entry = cause.is(HistoryEvent.MEMBER_SILENT)
                ? TimelineEntry.at(
                        since,
                        TimelineCategory.NODE,
                        TimelineSeverity.FAILURE,
                        node,
                        node + " stopped responding to the leader")
                : TimelineEntry.at(since, TimelineCategory.NODE, told.weight(), node, told.gist())
                        .saying(told.text());
        if (silence == null) {
            entry = entry.adding(cause.doubt());
        }
        if (failedStart != null && !cause.is(HistoryEvent.NOT_STARTED)) {
            entry = entry.adding("; " + failedStart.entry().text());
        }
        if (until == null && !down) {
            return entry.adding("; no recovery was recorded"); // it was removed, or only an old agent saw it
        }
        String back = until == null
                ? "; it has not recovered"
                : start == null ? "; it responded again" : "; it started again";
        return entry.adding(back + news()).lasting(until);
    }

    /** Who is away, event by event. */
    private static final class OutageTracker {
        private final List<Outage> all = new ArrayList<>();
        private final Map<String, Outage> away = new HashMap<>();
        private final Map<String, NodeEvent> lastStart = new HashMap<>();
        private final Set<String> members;
        private NodeEvent elected;

        OutageTracker(Set<String> members) {
            this.members = members;
        }

        void hear(NodeEvent event) {
            call(event.time());
            switch (event.code()) {
                case HistoryEvent.STOPPED, HistoryEvent.FAILED, HistoryEvent.VANISHED -> ended(event);
                case HistoryEvent.NOT_STARTED -> open(event.node(), event).failedStart = event;
                case HistoryEvent.STARTED -> started(event);
                case HistoryEvent.MEMBER_SILENT -> silent(event);
                case HistoryEvent.MEMBER_BACK -> answers(event.member(), event.time());
                case HistoryEvent.LEADER_WON -> {
                    answers(event.node(), event.time());
                    elected = event;
                }
                default -> {}
            }
        }

        /** A member that a new leader does not miss was back when that leader was elected. */
        void call(Instant now) {
            if (elected != null && !isWithin(elected.time(), now, ROLL_CALL)) {
                for (Outage absence : List.copyOf(away.values())) {
                    if (members.contains(absence.node)
                            && absence.silence != null
                            && !isWithin(absence.silence.time(), elected.time(), TAKING_OFFICE)) {
                        answers(absence.node, elected.time());
                    }
                }
                elected = null;
            }
        }

        private Outage open(String node, NodeEvent event) {
            return away.computeIfAbsent(node, unknown -> {
                Outage absence = new Outage(node, event.time());
                all.add(absence);
                return absence;
            });
        }

        private void ended(NodeEvent event) {
            Outage earlier = away.get(event.node());
            if (earlier != null && earlier.end == null && !isWithin(earlier.since, event.time(), NOTICED_WITHIN)) {
                away.remove(event.node()).until = event.time(); // cut off first, and ended much later
            }
            Outage absence = open(event.node(), event);
            absence.end = Objects.requireNonNullElse(absence.end, event);
        }

        private void started(NodeEvent event) {
            Outage absence = open(event.node(), event);
            absence.start = event;
            absence.startBefore = lastStart.put(event.node(), event);
            away.remove(event.node()).until = event.time();
        }

        private void silent(NodeEvent event) {
            Outage absence = open(event.member(), event);
            boolean vanished = absence.end != null && absence.end.is(HistoryEvent.VANISHED);
            if (vanished && absence.silence == null && isWithin(absence.since, event.time(), NOTICED_WITHIN)) {
                absence.since = event.time();
            }
            absence.silence = event;
        }

        /** The leader may hear a node before that has noted its start, which then ends the absence. */
        private void answers(String node, Instant time) {
            Outage absence = away.get(node);
            if (absence != null && absence.end == null && absence.failedStart == null) {
                away.remove(node).until = time;
            }
        }
    }
}
