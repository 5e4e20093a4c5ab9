package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.service.history.FiredAlert;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Runs the daily checks: alerts, errors and disk space. */
final class DailyChecks extends MaintenanceChecks {
    /** Matches the threshold of the {@code HighErrorRate} alert. */
    private static final double ERROR_RATE_THRESHOLD = 0.05;
    /** An ordinary leader change can account for fewer failures than this in an hour. */
    private static final int FAILURES_MIN = 100;

    DailyChecks(ReportData reportData) {
        super(reportData);
    }

    @Override
    List<ChecklistResult> items() {
        return List.of(
                check(ChecklistItem.ALERTS, this::alerts),
                check(ChecklistItem.ERRORS, this::errors),
                check(ChecklistItem.DISK, this::disk));
    }

    private void alerts(ChecklistResultBuilder item) {
        item.summary("the cluster is currently "
                + reportData.status().verdict().name().toLowerCase(Locale.ROOT));
        reportData.status().findings().stream()
                .filter(finding -> finding.isFailure() && !isAboutDisk(finding))
                .forEach(finding -> item.due(describe(finding), "raftkvctl doctor"));
        item.unchecked(reportData.alerts().gaps());
        if (reportData.alerts().isBlind()) {
            return;
        }
        List<FiredAlert> all = reportData.alerts().found();
        List<FiredAlert> fired = firedSince(reportData.period().since());
        item.summary(ReportValueFormat.count(fired.size(), "alert") + " fired"
                + (fired.isEmpty()
                        ? ""
                        : ": " + ReportValueFormat.byFrequency(fired.stream().map(FiredAlert::name))));
        addTrend(item, "alert", all.stream().map(FiredAlert::since).toList());
        all.stream()
                .filter(alert -> alert.until() == null)
                .forEach(alert -> item.due(
                        alert.name() + (alert.subject().isEmpty() ? "" : " for " + alert.subject())
                                + " has been firing since " + reportData.minute(alert.since()),
                        "raftkvctl doctor"));
        firedSince(lookbackStart(ChecklistItem.ALERTS)).stream()
                .filter(alert -> alert.until() != null)
                .max(Comparator.comparing(FiredAlert::until))
                .ifPresent(last -> reportEvent(
                        item,
                        last.until(),
                        last.name() + " fired until " + reportData.minute(last.until()),
                        timelineCommand(last.since())));
    }

    private List<FiredAlert> firedSince(Instant time) {
        return reportData.alerts().found().stream()
                .filter(alert -> alert.until() == null || alert.until().isAfter(time))
                .toList();
    }

    private void errors(ChecklistResultBuilder item) {
        long faults = reportData.events(lookbackStart(ChecklistItem.ERRORS)).stream()
                .filter(event -> event.kind() == ReportEventKind.FAULT || event.kind() == ReportEventKind.COLD_RESTORE)
                .count();
        if (faults > 0) {
            item.summary(ReportValueFormat.count(faults, "node or cluster failure"));
        }
        reportEvent(item, ReportEventKind.FAULT);
        reportEvent(item, ReportEventKind.COLD_RESTORE);
        noteEvents(item, ReportEventKind.DEGRADED);
        noteEvents(item, ReportEventKind.SWAP);
        item.unchecked(reportData.lostRecords());
        // A node records a crash only when it restarts.
        item.unchecked(reportData.histories().found().stream()
                .filter(nodeHistory ->
                        !reportData.status().require(nodeHistory.id()).isUp())
                .map(nodeHistory -> nodeHistory.id() + ": the node "
                        + reportData.status().require(nodeHistory.id()).describeOutage())
                .toList());
        if (!hasHistory(item)) {
            return;
        }
        ClusterMetricsHistory current = reportData.current();
        item.summary(failures(current) + (reportData.lostRecords().isEmpty() ? "" : " counted by the current members"));
        reportData.previousPeriod().ifPresent(before -> item.trend(failures(before) + " in the previous period"));
        ClusterMetricsHistory hours =
                reportData.hours().from(HistoryResolution.HOUR.startOf(lookbackStart(ChecklistItem.ERRORS)));
        NavigableMap<Instant, Long> served = hours.sums(ClusterMetricsHistory.REQUESTS);
        hours.sums(ClusterMetricsHistory.FAILURES).descendingMap().entrySet().stream()
                .filter(hour -> hour.getValue() >= FAILURES_MIN
                        && hour.getValue() > ERROR_RATE_THRESHOLD * (hour.getValue() + served.get(hour.getKey())))
                .findFirst()
                .ifPresent(hour -> reportEvent(
                        item,
                        hour.getKey(),
                        ReportValueFormat.number(hour.getValue())
                                + " requests failed or were rejected in the hour starting "
                                + reportData.minute(hour.getKey()),
                        timelineCommand(hour.getKey())));
    }

    private static String failures(ClusterMetricsHistory history) {
        return ReportValueFormat.count(history.sum(List.of(HistoryMetric.REFUSALS)), "rejected request") + " and "
                + ReportValueFormat.count(history.sum(List.of(HistoryMetric.ERRORS)), "error");
    }

    private void disk(ChecklistResultBuilder item) {
        List<NodeStatus> nodes = reportData.status().nodes();
        item.unchecked(nodes.stream()
                .filter(node -> node.diskFreeBytes() == null)
                .map(node -> node.id() + ": free disk space is unknown")
                .toList());
        summarizeShortages(item);
        nodes.stream()
                .filter(node -> node.diskFreeBytes() != null)
                .min(Comparator.comparing(NodeStatus::diskFreeBytes))
                .ifPresent(node -> {
                    item.summary(node.id() + " now has " + ReportValueFormat.bytes(node.diskFreeBytes()) + " free ("
                            + node.diskUsedPercent() + "% used)"
                            + (nodes.size() > 1 ? ", the least of all nodes" : ""));
                    reportData
                            .current()
                            .ofNode(node.id())
                            .changePerWeek(HistoryMetric.FREE_BYTES)
                            .ifPresent(change -> item.trend("free space " + (change > 0 ? "up" : "down") + " "
                                    + ReportValueFormat.bytes(Math.abs(change)) + " per week"));
                });
        for (ClusterFinding finding : reportData.status().findings()) {
            if (isAboutDisk(finding) && finding.isFailure()) {
                item.due(describe(finding), "raftkvctl doctor");
            } else if (isAboutDisk(finding)) {
                item.note(describe(finding));
            }
        }
        reportEvent(item, ReportEventKind.ROOM);
    }

    /** Shows the reserve that a node fell below, because the current usage does not explain that verdict. */
    private void summarizeShortages(ChecklistResultBuilder item) {
        Map<String, String> shortages = new TreeMap<>();
        reportData
                .events(ReportEventKind.ROOM, lookbackStart(ChecklistItem.DISK))
                .forEach(event -> shortages.put(
                        event.node(), " fell below its disk reserve on " + reportData.minute(event.time())));
        reportData.status().nodes().stream()
                .filter(node ->
                        node.diskFreeBytes() != null && node.diskFreeBytes() < reportData.reserveBytes(node.id()))
                .forEach(node -> shortages.put(
                        node.id(),
                        " is below its disk reserve of "
                                + ReportValueFormat.bytes(reportData.reserveBytes(node.id()))));
        shortages.forEach((node, shortage) -> item.summary(node + shortage));
    }

    private static boolean isAboutDisk(ClusterFinding finding) {
        return finding.kind() == FindingCode.DISK || finding.kind() == FindingCode.DISK_RESERVE;
    }

    private static String describe(ClusterFinding finding) {
        return (finding.node() == null ? "" : finding.node() + ": ") + ReportValueFormat.redact(finding.evidence());
    }
}
