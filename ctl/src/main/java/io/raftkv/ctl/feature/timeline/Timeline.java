package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.NodeHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What happened in a stretch of time, oldest first. A function of its {@link TimelineSources}. */
final class Timeline {
    /** What {@link Outage} and {@link LeadershipHistory} tell. */
    private static final Set<String> COMINGS_AND_GOINGS = Set.of(
            HistoryEvent.STARTED,
            HistoryEvent.STOPPED,
            HistoryEvent.FAILED,
            HistoryEvent.VANISHED,
            HistoryEvent.NOT_STARTED,
            HistoryEvent.MEMBER_SILENT,
            HistoryEvent.MEMBER_BACK,
            HistoryEvent.LEADER_WON,
            HistoryEvent.LEADER_LOST);

    /** An agent that runs writes a sample every minute. */
    private static final Duration UNWRITTEN_MAX = Duration.ofMinutes(2);

    private Timeline() {}

    /** With what belongs together, and what repeats, in one line each. */
    static List<TimelineEntry> folded(TimelineSources sources, TimeRange stretch) {
        List<NodeEvent> events = withUnnoticedEnds(sources);
        AdminActionIndex actions = new AdminActionIndex(sources, true);
        List<LeadershipChange> changes = LeadershipHistory.of(events);
        List<TimelineEntry> entries = new ArrayList<>(troubles(events));
        Set<String> members = sources.hours().stream().map(NodeHistory::id).collect(Collectors.toSet());
        for (Outage absence : Outage.of(events, changes, members)) {
            actions.steering(absence.since(), absence.until())
                    .filter(action -> absence.isOrderly())
                    .ifPresentOrElse(
                            action -> action.explain(absence),
                            () -> entries.add(absence.entry(sources.down().contains(absence.node()))));
        }
        boolean everyNode =
                sources.hours().stream().allMatch(past -> past.missing().isEmpty());
        for (LeadershipChange change : changes) {
            actions.steering(change.end() == null ? change.time() : change.end().time(), change.time())
                    .filter(action -> change.won() != null && change.isOrderly())
                    .ifPresentOrElse(action -> action.explain(change), () -> entries.addAll(change.entries(everyNode)));
        }
        entries.addAll(actions.entries());
        return Deduplicator.fold(completed(entries, sources, stretch, true), stretch.length());
    }

    /** Each event, command and request in a line of its own. */
    static List<TimelineEntry> unfolded(TimelineSources sources, TimeRange stretch) {
        List<TimelineEntry> entries = new ArrayList<>(new AdminActionIndex(sources, false).entries());
        withUnnoticedEnds(sources).forEach(event -> entries.add(event.entry().adding(event.doubt())));
        return completed(entries, sources, stretch, false);
    }

    private static List<TimelineEntry> completed(
            List<TimelineEntry> some, TimelineSources sources, TimeRange stretch, boolean folded) {
        List<TimelineEntry> entries = new ArrayList<>(some);
        for (TrafficAnalyzer traffic : traffic(sources, stretch)) {
            entries.addAll(traffic.failures(folded));
            entries.addAll(traffic.deletions());
        }
        sources.alerts().forEach(alert -> entries.add(entry(alert, stretch, sources.now())));
        return entries.stream()
                .filter(entry -> entry.touches(stretch))
                .sorted(TimelineEntry.ORDER)
                .toList();
    }

    private static List<TrafficAnalyzer> traffic(TimelineSources sources, TimeRange stretch) {
        Instant border = TimelineSources.minutesSince(sources.now());
        if (!stretch.since().isBefore(border)) {
            return List.of(new TrafficAnalyzer(sources.minutes(), HistoryResolution.MINUTE, stretch));
        }
        if (!stretch.until().isAfter(border)) {
            return List.of(new TrafficAnalyzer(sources.hours(), HistoryResolution.HOUR, stretch));
        }
        return List.of(
                new TrafficAnalyzer(sources.hours(), HistoryResolution.HOUR, new TimeRange(stretch.since(), border)),
                new TrafficAnalyzer(
                        sources.minutes(), HistoryResolution.MINUTE, new TimeRange(border, stretch.until())));
    }

    /** A node that was killed notes that at its next start. Until then, its last sample tells. */
    private static List<NodeEvent> withUnnoticedEnds(TimelineSources sources) {
        List<NodeEvent> events = new ArrayList<>(NodeEvent.of(sources.hours()));
        Map<String, NodeEvent> latest = new HashMap<>();
        events.stream()
                .filter(event ->
                        event.is(HistoryEvent.STARTED) || event.is(HistoryEvent.NOT_STARTED) || event.endsProcess())
                .forEach(event -> latest.put(event.node(), event));
        for (NodeHistory past : sources.minutes()) {
            Optional<NodeEvent> last = Optional.ofNullable(latest.get(past.id()));
            if (sources.down().contains(past.id())
                    && !past.samples().isEmpty()
                    && last.map(event -> event.is(HistoryEvent.STARTED)).orElse(true)) {
                HistorySample sample = past.samples().get(past.samples().size() - 1);
                Instant alive = sample.time()
                        .plusSeconds(sample.get(HistoryMetric.SECONDS))
                        .minus(past.clockAhead());
                Instant end = last.map(NodeEvent::time).filter(alive::isBefore).orElse(alive);
                if (end.plus(UNWRITTEN_MAX).isBefore(sources.now())) {
                    events.add(new NodeEvent(end, past.id(), HistoryEvent.VANISHED, Map.of()));
                }
            }
        }
        events.sort(Comparator.comparing(NodeEvent::time));
        return events;
    }

    /** The other events. A full disk and the room that follows are one line. */
    private static List<TimelineEntry> troubles(List<NodeEvent> events) {
        List<TimelineEntry> entries = new ArrayList<>();
        Map<String, TimelineEntry> full = new HashMap<>();
        for (NodeEvent event : events) {
            if (event.is(HistoryEvent.ROOM_LOW)) {
                full.putIfAbsent(event.node(), event.entry());
            } else if (full.containsKey(event.node()) && event.is(HistoryEvent.ROOM_BACK)) {
                entries.add(full.remove(event.node())
                        .adding("; disk space later recovered")
                        .lasting(event.time()));
            } else if (!COMINGS_AND_GOINGS.contains(event.code())) {
                entries.add(event.entry());
            }
        }
        full.values().forEach(entry -> entries.add(entry.lasting(null)));
        return entries;
    }

    private static TimelineEntry entry(FiredAlert alert, TimeRange stretch, Instant now) {
        TimelineSeverity weight =
                alert.severity().equals("critical") ? TimelineSeverity.FAILURE : TimelineSeverity.WARNING;
        String gist = "alert " + alert.name() + (alert.subject().isEmpty() ? "" : " for " + alert.subject());
        boolean already = !alert.since().isAfter(stretch.since());
        boolean cutOff = alert.until() == null && stretch.until().isBefore(now);
        return TimelineEntry.at(already ? stretch.since() : alert.since(), TimelineCategory.ALERT, weight, null, gist)
                .adding(already ? ", already firing" : "")
                .adding(cutOff ? ", still firing at the end of the timeline" : "")
                .lasting(cutOff ? stretch.until() : alert.until());
    }
}
