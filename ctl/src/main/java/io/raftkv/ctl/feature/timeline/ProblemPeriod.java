package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.history.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The period for which a node reported a problem, such as a full, slow or stalled disk.
 *
 * @param since the start, which for a backup is the time of the first change that was not uploaded
 * @param start the event that describes the problem
 * @param end the recovery, the process's exit or the node's departure, or {@code null} if the problem is ongoing
 */
record ProblemPeriod(Instant since, NodeEvent start, NodeEvent end) {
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
        Instant epochStart = Instant.MIN;
        for (NodeEvent event : events) {
            if (event.is(NodeEvent.DEPARTED) && !event.isRemoval()) {
                epochStart = event.time();
            }
            for (ProblemPeriod period : List.copyOf(open)) {
                if (period.isEndedBy(event)) {
                    open.remove(period);
                    periods.add(new ProblemPeriod(period.since, period.start, event));
                }
            }
            if (RECOVERIES.containsKey(event.code())) {
                // After a restore, the lag is the age of the last change in the previous epoch.
                Instant since = Collections.max(List.of(
                        epochStart, event.time().minus(event.problem().lag().orElse(Duration.ZERO))));
                Optional<ProblemPeriod> continued = Stream.concat(open.stream(), periods.stream())
                        .filter(period -> period.isContinuedBy(event, since))
                        .findFirst();
                continued.ifPresent(open::remove);
                continued.ifPresent(periods::remove);
                open.add(new ProblemPeriod(continued.map(ProblemPeriod::since).orElse(since), event, null));
            }
        }
        periods.addAll(open);
        return periods;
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

    /** Returns whether the node reported this ongoing problem again, or a new leader reported the same stalled backup. */
    private boolean isContinuedBy(NodeEvent event, Instant eventSince) {
        if (!event.is(start.code()) || !isSameProblem(event)) {
            return false;
        }
        boolean sameNode = event.node().equals(start.node());
        return end == null
                ? sameNode
                : start.problem().isAboutBackup()
                        && eventSince.isBefore(
                                sameNode ? end.time() : end.time().plus(DETECTION_DELAY));
    }

    /** Returns whether this problem is the cause of all of a period in which a node was out of contact. */
    boolean explains(String node, Instant silentSince, Instant until) {
        return start.node().equals(node)
                && start.problem().disablesNode()
                && silentSince.isAfter(since.minus(DETECTION_DELAY))
                && (end == null
                        || (silentSince.isBefore(end.time())
                                && until != null
                                && until.isBefore(end.time().plus(DETECTION_DELAY))));
    }

    TimelineEntry entry() {
        boolean beganEarlier =
                start.problem().isAboutBackup() && start.problem().lag().isEmpty();
        return new NodeEventFormatter(new NodeEvent(since, start.node(), start.code(), start.details()))
                .entry()
                .append(beganEarlier ? "; uploads had stopped before this time" : "")
                .append(describeEnd())
                .withEnd(end == null ? null : end.time());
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
