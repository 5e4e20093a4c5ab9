package io.raftkv.history;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.history.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/** Detects the start and the end of each problem that a node reports. Not thread-safe. */
final class ProblemDetector {
    /** The events that start these problems instead of {@link HistoryEvent#PROBLEM_BEGAN}. */
    private static final Map<String, String> START_EVENTS = Map.of(
            HealthProblem.FILES_DELETED, HistoryEvent.FILES_GONE,
            HealthProblem.FILES_MISSING, HistoryEvent.FILES_GONE,
            HealthProblem.REPLICAS_DIFFER, HistoryEvent.DATA_DIFFERS,
            HealthProblem.DIVERGED, HistoryEvent.FENCED,
            HealthProblem.SUPERSEDED, HistoryEvent.FENCED,
            HealthProblem.OLD_COPY, HistoryEvent.FENCED,
            HealthProblem.REPLACED, HistoryEvent.FENCED,
            HealthProblem.REMOVED, HistoryEvent.FENCED);

    /** Other detectors record these problems, with more details. */
    private static final Set<String> RECORDED_ELSEWHERE = Set.of(HealthProblem.NO_LEADER, HealthProblem.NO_SPACE);

    /** A problem that recurs this often must stay away for {@link #QUIET_PERIOD}, so that it cannot flood the history. */
    private static final int FLAPPING_STARTS = 5;

    private static final Duration QUIET_PERIOD = Duration.ofMinutes(10);

    private final Map<String, TrackedProblem> recent = new HashMap<>();

    private static final class TrackedProblem {
        /** {@code null} once the end has been recorded. */
        private HistoryEvent start;

        /** {@code null} while the node reports the problem. */
        private Instant absentSince;

        private int starts;

        boolean isAbsentFor(Duration period, Instant now) {
            return absentSince != null && !absentSince.plus(period).isAfter(now);
        }
    }

    List<HistoryEvent> detect(Instant now, List<HealthProblem> problems) {
        List<HistoryEvent> events = new ArrayList<>();
        recent.values().forEach(tracked -> tracked.absentSince = Objects.requireNonNullElse(tracked.absentSince, now));
        for (HealthProblem problem : problems) {
            if (RECORDED_ELSEWHERE.contains(problem.code())) {
                continue;
            }
            TrackedProblem tracked = recent.computeIfAbsent(identity(problem), unseen -> new TrackedProblem());
            tracked.absentSince = null;
            if (tracked.start == null || revealsCause(problem, tracked.start)) {
                tracked.start = startOf(problem, now);
                tracked.starts++;
                events.add(tracked.start);
            }
        }
        events.addAll(end(tracked -> tracked.isAbsentFor(
                tracked.starts < FLAPPING_STARTS ? EventDetector.DEBOUNCE_PERIOD : QUIET_PERIOD, now)));
        recent.values().removeIf(tracked -> tracked.isAbsentFor(QUIET_PERIOD, now));
        return events;
    }

    /** Returns the ends that are still being debounced, because the process is about to exit. */
    List<HistoryEvent> finish() {
        return end(tracked -> tracked.absentSince != null);
    }

    /** Returns whether the node has been fenced, which lasts until it is restarted. */
    boolean isFenced() {
        return recent.containsKey(HistoryEvent.FENCED);
    }

    private List<HistoryEvent> end(Predicate<TrackedProblem> isOver) {
        List<HistoryEvent> events = new ArrayList<>();
        for (TrackedProblem tracked : recent.values()) {
            if (tracked.start != null && isOver.test(tracked)) {
                events.add(new HistoryEvent(
                        tracked.absentSince.toEpochMilli(), HistoryEvent.PROBLEM_ENDED, tracked.start.details()));
                tracked.start = null;
            }
        }
        return events;
    }

    /** An upload that hangs is behind before it fails, so its error needs a second event. */
    private static boolean revealsCause(HealthProblem problem, HistoryEvent start) {
        return problem.code().equals(HistoryEvent.BACKUP_BEHIND)
                && problem.details().containsKey("error")
                && !start.details().containsKey("error");
    }

    private static String identity(HealthProblem problem) {
        return START_EVENTS.getOrDefault(
                problem.code(), problem.code() + " " + problem.details().getOrDefault("repository", ""));
    }

    private static HistoryEvent startOf(HealthProblem problem, Instant now) {
        Map<String, String> details = new HashMap<>(problem.details());
        if (START_EVENTS.containsKey(problem.code())) {
            details.keySet().retainAll(Set.of("witness", "epoch"));
        }
        details.put("problem", problem.code());
        return new HistoryEvent(
                now.toEpochMilli(), START_EVENTS.getOrDefault(problem.code(), HistoryEvent.PROBLEM_BEGAN), details);
    }
}
