package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.service.history.FiredAlert;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;

/** Alerts, errors and disk space. */
final class DailyChecks extends MaintenanceChecks {
    /** As in the alert {@code HighErrorRate}. */
    private static final double FAILING_SHARE = 0.05;
    /** Fewer in an hour are what an ordinary change of leader costs. */
    private static final int FAILURES_MIN = 100;

    DailyChecks(ReportData facts) {
        super(facts);
    }

    @Override
    List<ChecklistResult> items() {
        return List.of(alerts(), errors(), disk());
    }

    private ChecklistResult alerts() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.ALERTS);
        item.figure(
                "the cluster is currently " + facts.status().verdict().name().toLowerCase(Locale.ROOT));
        facts.status().findings().stream()
                .filter(finding -> finding.isFailure() && !isAboutDisk(finding))
                .forEach(finding -> item.due(words(finding), "raftkvctl doctor"));
        item.notSeen(facts.alerts().gaps());
        if (facts.alerts().isBlind()) {
            return item.item();
        }
        List<FiredAlert> all = facts.alerts().found();
        List<FiredAlert> fired = firedSince(facts.period().since());
        item.figure(MaintenanceReportFormat.count(fired.size(), "alert") + " fired"
                + (fired.isEmpty()
                        ? ""
                        : ": " + MaintenanceReportFormat.tally(fired.stream().map(FiredAlert::name))));
        compare(item, "alert", all.stream().map(FiredAlert::since).toList());
        all.stream()
                .filter(alert -> alert.until() == null)
                .forEach(alert -> item.due(
                        alert.name() + (alert.subject().isEmpty() ? "" : " for " + alert.subject())
                                + " has been firing since " + facts.minute(alert.since()),
                        "raftkvctl doctor"));
        firedSince(lookBack(ChecklistItem.ALERTS)).stream()
                .filter(alert -> alert.until() != null)
                .max(Comparator.comparing(FiredAlert::until))
                .ifPresent(last -> happened(
                        item,
                        last.until(),
                        last.name() + " fired until " + facts.minute(last.until()),
                        timeline(last.since())));
        return item.item();
    }

    private List<FiredAlert> firedSince(Instant time) {
        return facts.alerts().found().stream()
                .filter(alert -> alert.until() == null || alert.until().isAfter(time))
                .toList();
    }

    private ChecklistResult errors() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.ERRORS);
        happened(item, ReportEventKind.FAULT);
        // A node that died records that when it starts again.
        item.notSeen(facts.pasts().found().stream()
                .filter(past -> !facts.status().require(past.id()).isUp())
                .map(past -> past.id() + ": the node is down")
                .toList());
        if (!hasHistory(item)) {
            return item.item();
        }
        ClusterMetricsHistory current = facts.current();
        item.figure(failures(current));
        facts.before().ifPresent(before -> item.trend(failures(before) + " in the previous period"));
        ClusterMetricsHistory hours =
                facts.hours().from(HistoryResolution.HOUR.startOf(lookBack(ChecklistItem.ERRORS)));
        NavigableMap<Instant, Long> served = hours.sums(ClusterMetricsHistory.REQUESTS);
        hours.sums(ClusterMetricsHistory.FAILURES).descendingMap().entrySet().stream()
                .filter(hour -> hour.getValue() >= FAILURES_MIN
                        && hour.getValue() > FAILING_SHARE * (hour.getValue() + served.get(hour.getKey())))
                .findFirst()
                .ifPresent(hour -> happened(
                        item,
                        hour.getKey(),
                        MaintenanceReportFormat.number(hour.getValue())
                                + " requests failed or were rejected in the hour starting "
                                + facts.minute(hour.getKey()),
                        timeline(hour.getKey())));
        return item.item();
    }

    private static String failures(ClusterMetricsHistory history) {
        return MaintenanceReportFormat.count(history.sum(List.of(HistoryMetric.REFUSALS)), "rejected request") + " and "
                + MaintenanceReportFormat.count(history.sum(List.of(HistoryMetric.ERRORS)), "error");
    }

    private ChecklistResult disk() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.DISK);
        List<NodeStatus> nodes = facts.status().nodes();
        item.notSeen(nodes.stream()
                .filter(node -> node.diskFreeBytes() == null)
                .map(node -> node.id() + ": free disk space is unknown")
                .toList());
        nodes.stream()
                .filter(node -> node.diskFreeBytes() != null)
                .min(Comparator.comparing(NodeStatus::diskFreeBytes))
                .ifPresent(node -> {
                    item.figure(node.id() + " has " + MaintenanceReportFormat.bytes(node.diskFreeBytes()) + " free ("
                            + node.diskUsedPercent() + "% used)"
                            + (nodes.size() > 1 ? ", the least of all nodes" : ""));
                    facts.current()
                            .ofNode(node.id())
                            .perWeek(HistoryMetric.FREE_BYTES)
                            .ifPresent(change -> item.trend("free space " + (change > 0 ? "up" : "down") + " "
                                    + MaintenanceReportFormat.bytes(Math.abs(change)) + " per week"));
                });
        for (ClusterFinding finding : facts.status().findings()) {
            if (isAboutDisk(finding) && finding.isFailure()) {
                item.due(words(finding), "raftkvctl doctor");
            } else if (isAboutDisk(finding)) {
                item.note(words(finding));
            }
        }
        happened(item, ReportEventKind.ROOM);
        return item.item();
    }

    private static boolean isAboutDisk(ClusterFinding finding) {
        return finding.code().equals("DISK") || finding.code().equals("DISK_RESERVE");
    }

    private static String words(ClusterFinding finding) {
        return (finding.node() == null ? "" : finding.node() + ": ")
                + MaintenanceReportFormat.discreet(finding.evidence());
    }
}
