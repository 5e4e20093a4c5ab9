package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.diagnosis.StalledBackup;
import io.raftkv.ctl.service.history.CapacityForecast;
import io.raftkv.ctl.service.history.ClusterEventLog;
import io.raftkv.ctl.service.history.ClusterRebuild;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.LeaderlessPeriod;
import io.raftkv.ctl.service.history.LostHistory;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.kit.KitStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The input data of a maintenance report. It contains no secrets, values or key names, so no report format can leak
 * them.
 *
 * @param period the report period, which ends at the current time
 * @param histories the hourly node histories, long enough for every comparison
 * @param detail the samples for this period and the previous one, per minute if the period is short
 * @param requests the entries of the nodes' audit logs
 * @param commands the commands that this user ran on this machine
 */
record ReportData(
        TimeRange period,
        ZoneId zone,
        ClusterStatus status,
        PartialResult<NodeHistory> histories,
        ClusterEventLog eventLog,
        ClusterMetricsHistory detail,
        PartialResult<FiredAlert> alerts,
        PartialResult<ReportedAuditEntry> requests,
        AggregatedRequests aggregatedRequests,
        PartialResult<CompletedCommand> commands,
        PartialResult<NodeSnapshotSummary> snapshots,
        PartialResult<NodeSecuritySummary> security,
        PartialResult<TokenUsageSummary> tokens,
        PartialResult<ClusterBackupSummary> repositories,
        PartialResult<StalledBackup> stalledBackups,
        KitStatus kit,
        Map<ChecklistItem, SignOff> signOffs) {

    Instant now() {
        return period.until();
    }

    /** Returns the start of the previous period of equal length. */
    Instant previousPeriodStart() {
        return period.since().minus(period.length());
    }

    ClusterMetricsHistory hours() {
        return ClusterMetricsHistory.of(HistoryResolution.HOUR, histories.found());
    }

    ClusterMetricsHistory current() {
        return detail.from(detail.step().startOf(period.since()));
    }

    /** Returns the previous period's history, if the nodes have recorded all of it. */
    Optional<ClusterMetricsHistory> previousPeriod() {
        return oldest().filter(oldest -> !oldest.isAfter(previousPeriodStart()))
                .map(oldest -> detail.from(detail.step().startOf(previousPeriodStart()))
                        .before(detail.step().startOf(period.since())))
                .filter(previousPeriod -> !previousPeriod.isEmpty());
    }

    private Optional<Instant> oldest() {
        return histories.found().stream()
                .flatMap(nodeHistory -> nodeHistory.oldest().stream())
                .min(Comparator.naturalOrder());
    }

    /** Returns the earliest time at which the cluster is known to have existed. */
    Instant clusterStart() {
        return Stream.concat(
                        oldest().stream(),
                        status.nodes().stream()
                                .map(NodeStatus::uptimeSeconds)
                                .filter(Objects::nonNull)
                                .map(now()::minusSeconds))
                .min(Comparator.naturalOrder())
                .orElse(now());
    }

    /**
     * Returns the time before which events do not make the item due, because they are too old or have been signed off.
     */
    Instant openSince(ChecklistItem checklistItem) {
        Instant intervalStart = now().minus(checklistItem.cadence().length());
        SignOff last = signOffs.get(checklistItem);
        return last != null && last.time().isAfter(intervalStart) ? last.time() : intervalStart;
    }

    /** Returns the events of the current and former members, oldest first. */
    List<ReportEvent> events(Instant since) {
        return ReportEvent.of(allHistories()).stream()
                .filter(each -> !each.time().isBefore(since))
                .sorted(Comparator.comparing(ReportEvent::time))
                .toList();
    }

    List<ReportEvent> events(ReportEventKind kind, Instant since) {
        return events(since).stream().filter(event -> event.kind() == kind).toList();
    }

    /** Returns the times at which the nodes recorded a restore or the end of a quorum loss. */
    List<Instant> recoveries() {
        return Stream.concat(
                        LeaderlessPeriod.of(allHistories()).stream()
                                .filter(LeaderlessPeriod::quorumLost)
                                .map(LeaderlessPeriod::until),
                        ClusterRebuild.of(allHistories()).stream().map(ClusterRebuild::time))
                .toList();
    }

    private List<NodeHistory> allHistories() {
        return eventLog.addEventsTo(histories.found());
    }

    /** Describes the records of this period that were lost with former members or are missing from the event log. */
    List<String> lostRecords() {
        SortedMap<String, PartialResult<Void>> nodes = new TreeMap<>();
        LostHistory.of(allHistories(), period.since())
                .forEach(lost -> nodes.put(
                        lost.node(),
                        PartialResult.absent((lost.eventsKept()
                                        ? "records outside the event log from before " + minute(lost.until())
                                                + " may be"
                                        : "history and audit log before " + minute(lost.until()) + " are")
                                + " missing (" + lost.reason() + ")")));
        Stream<String> eventLogGaps = Stream.concat(
                eventLog.failure().map(ReportValueFormat::redact).stream(),
                eventLog.describeGaps(period, zone).stream());
        return Stream.concat(PartialResult.ofNodes(nodes).gaps().stream(), eventLogGaps.map(gap -> "event log: " + gap))
                .toList();
    }

    /** Returns a forecast for each node that has any history. */
    SortedMap<String, CapacityForecast> diskForecasts() {
        SortedMap<String, CapacityForecast> forecasts = new TreeMap<>();
        histories
                .found()
                .forEach(nodeHistory -> forecasts.put(
                        nodeHistory.id(),
                        CapacityForecast.ofDisk(nodeHistory.samples(), reserveBytes(nodeHistory.id()))));
        return forecasts;
    }

    long reserveBytes(String node) {
        return status.node(node)
                .map(NodeStatus::diskReserveBytes)
                .or(() -> status.nodes().stream()
                        .map(NodeStatus::diskReserveBytes)
                        .filter(Objects::nonNull)
                        .findFirst())
                .orElse(0L);
    }

    /** Returns whether a source that should have responded failed. */
    boolean isIncomplete() {
        return Stream.of(
                                histories,
                                alerts,
                                requests,
                                commands,
                                snapshots,
                                security,
                                tokens,
                                repositories,
                                stalledBackups)
                        .anyMatch(PartialResult::failed)
                || eventLog.failure().isPresent();
    }

    String day(Instant time) {
        return ReportValueFormat.day(time, zone);
    }

    String minute(Instant time) {
        return ReportValueFormat.minute(time, zone);
    }

    String ago(Instant time) {
        return HumanDuration.format(Duration.ofSeconds(
                                Math.max(1, Duration.between(time, now()).toSeconds())))
                        .replace(".0s", "s")
                + " ago";
    }
}
