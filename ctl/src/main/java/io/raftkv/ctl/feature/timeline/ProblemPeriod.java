package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The period for which a node reported a problem, such as a full, slow or stalled disk.
 *
 * @param end the recovery, the process's exit or the node's departure, or {@code null} if the problem is ongoing
 */
record ProblemPeriod(NodeEvent start, NodeEvent end) {
    /** The codes of the events that start a period, and of those that report the recovery. */
    private static final Map<String, String> RECOVERIES = Map.of(
            HistoryEvent.PROBLEM_BEGAN, HistoryEvent.PROBLEM_ENDED,
            HistoryEvent.DISK_SPACE_LOW, HistoryEvent.DISK_SPACE_RECOVERED,
            HistoryEvent.FSYNC_SLOW, HistoryEvent.FSYNC_NORMAL);

    /** A node and its leader, or two successive leaders, detect the same problem within this time. */
    private static final Duration DETECTION_DELAY = Duration.ofSeconds(15);

    /** @param events the events of all nodes, oldest first */
    static List<ProblemPeriod> of(List<NodeEvent> events) {
        List<ProblemPeriod> periods = new ArrayList<>();
        List<ProblemPeriod> open = new ArrayList<>();
        for (NodeEvent event : events) {
            for (ProblemPeriod period : List.copyOf(open)) {
                if (period.isEndedBy(event)) {
                    open.remove(period);
                    periods.add(new ProblemPeriod(period.start, event));
                }
            }
            if (RECOVERIES.containsKey(event.code())
                    && open.stream().noneMatch(period -> event.is(period.start.code()) && period.concerns(event))) {
                Optional<ProblemPeriod> continued = periods.stream()
                        .filter(period -> period.isContinuedBy(event))
                        .findFirst();
                continued.ifPresent(periods::remove);
                open.add(new ProblemPeriod(
                        continued
                                .map(earlier -> new NodeEvent(
                                        earlier.start.time(), event.node(), event.code(), event.details()))
                                .orElse(event),
                        null));
            }
        }
        periods.addAll(open);
        return periods;
    }

    private boolean concerns(NodeEvent event) {
        return event.node().equals(start.node()) && isSameProblem(event);
    }

    private boolean isSameProblem(NodeEvent event) {
        return Stream.of("problem", "repository")
                .allMatch(name -> event.detail(name).equals(start.detail(name)));
    }

    /** Only a full disk is tracked across restarts, and only the leader tracks the backups. */
    private boolean isEndedBy(NodeEvent event) {
        if (!event.node().equals(start.node())) {
            return start.problem().isAboutBackup() && event.is(HistoryEvent.LEADER_WON);
        }
        return (event.is(RECOVERIES.get(start.code())) && isSameProblem(event))
                || event.is(NodeEvent.DEPARTED)
                || ((event.endsProcess() || event.is(HistoryEvent.STARTED)) && !start.is(HistoryEvent.DISK_SPACE_LOW));
    }

    /** Returns whether a new leader reported the same stalled backup. */
    private boolean isContinuedBy(NodeEvent event) {
        return start.problem().isAboutBackup()
                && !event.node().equals(start.node())
                && isSameProblem(event)
                && event.time().isBefore(end.time().plus(DETECTION_DELAY));
    }

    /** Returns whether this problem is the cause of all of a period in which a node was out of contact. */
    boolean explains(String node, Instant since, Instant until) {
        return start.node().equals(node)
                && start.problem().disablesNode()
                && since.isAfter(start.time().minus(DETECTION_DELAY))
                && (end == null
                        || (since.isBefore(end.time())
                                && until != null
                                && until.isBefore(end.time().plus(DETECTION_DELAY))));
    }

    TimelineEntry entry() {
        return start.entry().append(describeEnd()).withEnd(end == null ? null : end.time());
    }

    private String describeEnd() {
        if (end == null) {
            return start.is(HistoryEvent.DISK_SPACE_LOW) ? "" : "; no recovery has been recorded";
        }
        return switch (end.code()) {
            case HistoryEvent.DISK_SPACE_RECOVERED -> "; disk space later recovered";
            case HistoryEvent.PROBLEM_ENDED, HistoryEvent.FSYNC_NORMAL -> "";
            case HistoryEvent.LEADER_WON -> "; the next leader did not report the problem";
            case NodeEvent.DEPARTED -> "; no recovery was recorded before the node left the cluster";
            default -> "; no recovery was recorded before the agent exited";
        };
    }
}
