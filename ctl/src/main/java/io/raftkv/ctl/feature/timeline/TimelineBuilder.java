package io.raftkv.ctl.feature.timeline;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.audit.MassChange;
import io.raftkv.ctl.service.history.ClusterRebuild;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.Incidents;
import io.raftkv.ctl.service.history.LeaderlessPeriod;
import io.raftkv.ctl.service.history.LeadershipChange;
import io.raftkv.ctl.service.history.NodeEvent;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.history.Outage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Builds the chronological list of events in a time range, as a pure function of its {@link TimelineSources}. */
final class TimelineBuilder {
    /** The event codes that are shown as periods, leader changes or notes. */
    private static final Set<String> LIFECYCLE_EVENTS = Set.of(
            HistoryEvent.STARTED,
            HistoryEvent.STOPPED,
            HistoryEvent.FAILED,
            HistoryEvent.VANISHED,
            HistoryEvent.NOT_STARTED,
            HistoryEvent.MEMBER_SILENT,
            HistoryEvent.MEMBER_BACK,
            HistoryEvent.MEMBER_REMOVED,
            HistoryEvent.NO_LEADER,
            HistoryEvent.LEADER_FOUND,
            HistoryEvent.FSYNC_SLOW,
            HistoryEvent.FSYNC_NORMAL,
            HistoryEvent.DISK_SPACE_LOW,
            HistoryEvent.DISK_SPACE_RECOVERED,
            HistoryEvent.PROBLEM_BEGAN,
            HistoryEvent.PROBLEM_ENDED,
            NodeEvent.DEPARTED,
            HistoryEvent.LEADER_WON,
            HistoryEvent.LEADER_LOST);

    /** A node without a sample for this long is presumed dead, because a running agent writes one every minute. */
    private static final Duration MAX_SAMPLE_AGE = Duration.ofMinutes(2);

    /** Different nodes detect the same outage within this time. */
    private static final Duration DETECTION_DELAY = Duration.ofSeconds(10);

    private TimelineBuilder() {}

    /** Returns the timeline with related and repeated events merged. */
    static List<TimelineEntry> grouped(TimelineSources sources, TimeRange timeRange) {
        List<NodeHistory> histories = sources.allHistories();
        Incidents incidents = Incidents.of(histories, inferredExits(sources));
        List<NodeEvent> events = incidents.events();
        List<ProblemPeriod> problems = ProblemPeriod.of(events);
        AdminActionIndex adminActionIndex = new AdminActionIndex(sources, true);
        List<TimelineEntry> entries = events.stream()
                .filter(event -> !LIFECYCLE_EVENTS.contains(event.code()) && !event.isRemoval())
                .map(event -> new NodeEventFormatter(event).entry())
                .collect(Collectors.toCollection(ArrayList::new));
        List<Outage> outages = incidents.outages();
        for (Outage outage : outages) {
            if (outage.isSilenceOnly()
                    && problems.stream()
                            .anyMatch(problem -> problem.explains(outage.node(), outage.since(), outage.until()))) {
                continue;
            }
            adminActionIndex
                    .causeOf(outage)
                    .ifPresentOrElse(
                            action -> action.addEffect(outage),
                            () -> entries.add(new OutageFormatter(outage)
                                    .entry(sources.down().contains(outage.node()))));
        }
        boolean allNodesReported =
                sources.hours().stream().allMatch(history -> history.missing().isEmpty());
        for (LeadershipChange change : incidents.changes()) {
            adminActionIndex
                    .causeOf(change.end() == null ? change.time() : change.end().time(), change.time(), outages)
                    .filter(action -> change.won() != null && change.isOrderly())
                    .ifPresentOrElse(
                            action -> action.addEffect(change),
                            () -> entries.addAll(
                                    new LeadershipChangeFormatter(change.before(), change.end(), change.won())
                                            .entries(allNodesReported && change.isComplete(incidents.lost()))));
        }
        problems.forEach(problem -> entries.add(problem.entry()));
        LeaderlessPeriod.ofCluster(histories).forEach(period -> addClusterOutage(period, entries));
        List<LeaderlessPeriod> leaderless = LeaderlessPeriod.of(histories);
        for (LeaderlessPeriod period : leaderless) {
            if (period.quorumLost()
                    || (adminActionIndex
                                    .causeOf(period.since(), period.until(), outages)
                                    .isEmpty()
                            && !isExplained(period, entries))) {
                entries.add(entry(period));
            }
        }
        ClusterRebuild.notCoveredBy(leaderless, histories).forEach(rebuild -> entries.add(entry(rebuild)));
        entries.addAll(adminActionIndex.entries());
        return withFailuresAfterCauses(
                Deduplicator.deduplicate(complete(entries, sources, timeRange, true), timeRange.length()));
    }

    /** Returns the timeline with a separate entry for each event, command and request. */
    static List<TimelineEntry> ungrouped(TimelineSources sources, TimeRange timeRange) {
        List<TimelineEntry> entries = new ArrayList<>(new AdminActionIndex(sources, false).entries());
        Incidents.of(sources.allHistories(), inferredExits(sources)).events().stream()
                .filter(event -> !event.is(NodeEvent.DEPARTED))
                .map(NodeEventFormatter::new)
                .forEach(formatter -> entries.add(formatter.entry().append(formatter.timeCaveat())));
        ClusterRebuild.of(sources.allHistories()).forEach(rebuild -> entries.add(entry(rebuild)));
        return withFailuresAfterCauses(complete(entries, sources, timeRange, false));
    }

    /** Adds the traffic, backup gaps, total outages and alerts, and selects the entries in the time range. */
    private static List<TimelineEntry> complete(
            List<TimelineEntry> baseEntries, TimelineSources sources, TimeRange timeRange, boolean grouped) {
        List<TimelineEntry> entries = new ArrayList<>(baseEntries);
        Map<Boolean, List<MassChange>> byIsDeletion =
                sources.massChanges().stream().collect(Collectors.partitioningBy(MassChange::isDeletion));
        Set<TimelineEntry> massChanges = new LinkedHashSet<>();
        for (TrafficAnalyzer traffic : traffic(sources, timeRange)) {
            entries.addAll(traffic.failures(grouped));
            massChanges.addAll(traffic.deletions(byIsDeletion.get(true), sources.unreadAuditLogs(), grouped));
            massChanges.addAll(traffic.overwrites(byIsDeletion.get(false), grouped));
        }
        entries.addAll(massChanges);
        sources.backupGaps().forEach(gap -> entries.add(gap.entry()));
        List<NodeHistory> histories = sources.allHistories();
        ClusterRebuild.of(histories).stream()
                .flatMap(rebuild -> TotalOutage.before(rebuild, histories).stream())
                .forEach(outage -> entries.add(outage.entry()));
        sources.alerts().forEach(alert -> entries.add(entry(alert, timeRange, sources.now())));
        return entries.stream()
                .filter(entry -> entry.overlaps(timeRange))
                .sorted(TimelineEntry.ORDER)
                .toList();
    }

    /** Moves each count of failed requests behind the last failure in its interval, which is the likely cause. */
    private static List<TimelineEntry> withFailuresAfterCauses(List<TimelineEntry> entries) {
        NavigableSet<Instant> failures = entries.stream()
                .filter(entry -> entry.grain().isZero() && entry.weight() == TimelineSeverity.FAILURE)
                .map(TimelineEntry::time)
                .collect(Collectors.toCollection(TreeSet::new));
        Function<TimelineEntry, Instant> position = entry -> {
            Instant end = entry.time().plus(entry.grain());
            return entry.kind() != TimelineCategory.CLIENTS
                    ? entry.time()
                    : Optional.ofNullable(failures.lower(end))
                            .filter(time -> !time.isBefore(entry.time()))
                            .orElse(end);
        };
        return entries.stream()
                .sorted(Comparator.comparing(position).thenComparing(TimelineEntry::kind))
                .toList();
    }

    /** Adds an outage that no change of leader shows, because the old leader crashed or an operator caused the outage. */
    private static void addClusterOutage(LeaderlessPeriod period, List<TimelineEntry> entries) {
        TimeRange range = new TimeRange(period.since(), period.until());
        if (entries.stream()
                .noneMatch(entry ->
                        entry.kind() == TimelineCategory.LEADER && entry.node() == null && entry.overlaps(range))) {
            entries.add(TimelineEntry.clusterOutage(period.since(), "the cluster had no leader")
                    .withEnd(period.until()));
        }
    }

    /** Returns whether the entries already show the node's outage, or those of the cluster and the silent members. */
    private static boolean isExplained(LeaderlessPeriod period, List<TimelineEntry> entries) {
        TimeRange onset = new TimeRange(period.since(), period.since().plus(DETECTION_DELAY));
        List<TimelineEntry> concurrent =
                entries.stream().filter(entry -> entry.overlaps(onset)).toList();
        List<String> affectedNodes = concurrent.stream()
                .filter(entry -> entry.kind() == TimelineCategory.NODE)
                .map(TimelineEntry::node)
                .toList();
        return concurrent.stream()
                .filter(entry -> entry.weight() == TimelineSeverity.FAILURE)
                .anyMatch(entry -> entry.node() == null
                        ? affectedNodes.containsAll(period.silent())
                        : entry.node().equals(period.node()));
    }

    private static List<TrafficAnalyzer> traffic(TimelineSources sources, TimeRange timeRange) {
        Instant boundary = TimelineSources.minutesSince(sources.now());
        if (!timeRange.since().isBefore(boundary)) {
            return List.of(new TrafficAnalyzer(sources.minutes(), HistoryResolution.MINUTE, timeRange));
        }
        if (!timeRange.until().isAfter(boundary)) {
            return List.of(new TrafficAnalyzer(sources.hours(), HistoryResolution.HOUR, timeRange));
        }
        return List.of(
                new TrafficAnalyzer(
                        sources.hours(), HistoryResolution.HOUR, new TimeRange(timeRange.since(), boundary)),
                new TrafficAnalyzer(
                        sources.minutes(), HistoryResolution.MINUTE, new TimeRange(boundary, timeRange.until())));
    }

    /**
     * Returns the exits that are inferred from each node's last sample. A killed node does not record its exit
     * until its next start.
     */
    private static List<NodeEvent> inferredExits(TimelineSources sources) {
        List<NodeEvent> exits = new ArrayList<>();
        Map<String, NodeEvent> latest = new HashMap<>();
        NodeEvent.of(sources.allHistories()).stream()
                .filter(event ->
                        event.is(HistoryEvent.STARTED) || event.is(HistoryEvent.NOT_STARTED) || event.endsProcess())
                .forEach(event -> latest.put(event.node(), event));
        for (NodeHistory history : sources.minutes()) {
            Optional<NodeEvent> last = Optional.ofNullable(latest.get(history.id()));
            if (sources.down().contains(history.id())
                    && !history.samples().isEmpty()
                    && last.map(event -> event.is(HistoryEvent.STARTED)).orElse(true)) {
                HistorySample sample = history.samples().get(history.samples().size() - 1);
                Instant alive = sample.time()
                        .plusSeconds(sample.get(HistoryMetric.SECONDS))
                        .minus(history.clockAhead());
                Instant end = last.map(NodeEvent::time).filter(alive::isBefore).orElse(alive);
                if (end.plus(MAX_SAMPLE_AGE).isBefore(sources.now())) {
                    exits.add(NodeEvent.inferredExit(end, history.id()));
                }
            }
        }
        return exits;
    }

    private static TimelineEntry entry(ClusterRebuild rebuild) {
        Duration age = Duration.between(rebuild.stateTime(), rebuild.time());
        return TimelineEntry.at(
                        rebuild.time(),
                        TimelineCategory.NODE,
                        rebuild.eventsPreserved() ? TimelineSeverity.NOTICE : TimelineSeverity.WARNING,
                        null,
                        rebuild.describe())
                .append(age.isNegative() ? "" : ", in which the last change was " + HumanDuration.format(age) + " old")
                .append(
                        rebuild.rolledBack()
                                ? "; " + rebuild.node() + " later returned to its earlier data"
                                : "; its members had been " + String.join(", ", rebuild.members()));
    }

    private static TimelineEntry entry(LeaderlessPeriod period) {
        return TimelineEntry.at(
                        period.since(),
                        TimelineCategory.LEADER,
                        TimelineSeverity.FAILURE,
                        period.quorumLost() ? null : period.node(),
                        period.describe())
                .append(period.quorumLost() ? "; " + period.node() + " resumed service in a new epoch" : "")
                .withEnd(period.until());
    }

    private static TimelineEntry entry(FiredAlert alert, TimeRange timeRange, Instant now) {
        TimelineSeverity timelineSeverity =
                alert.severity().equals("critical") ? TimelineSeverity.FAILURE : TimelineSeverity.WARNING;
        String summary = "alert " + alert.name() + (alert.subject().isEmpty() ? "" : " for " + alert.subject());
        boolean alreadyFiring = !alert.since().isAfter(timeRange.since());
        boolean cutOff = alert.until() == null && timeRange.until().isBefore(now);
        return TimelineEntry.at(
                        alreadyFiring ? timeRange.since() : alert.since(),
                        TimelineCategory.ALERT,
                        timelineSeverity,
                        null,
                        summary)
                .append(alreadyFiring ? ", already firing" : "")
                .append(cutOff ? ", still firing at the end of the timeline" : "")
                .withEnd(cutOff ? timeRange.until() : alert.until());
    }
}
