package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryMetric;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Speed, backups and snapshots. */
final class WeeklyChecks extends MaintenanceChecks {
    /** As in the alert {@code HighWriteLatency}. */
    private static final long SLOW_MICROS = 100_000;
    /** Nobody notices that a shorter time has doubled. */
    private static final long NOTICED_MICROS = 10_000;
    /** As in the alert {@code RaftLogGrowing}. */
    private static final long LOG_ENTRIES_MAX = 50_000;
    /** The first minutes of an agent are slow, and say nothing of its usual speed. */
    private static final int HOURS_MIN = 6;

    WeeklyChecks(ReportData facts) {
        super(facts);
    }

    @Override
    List<ChecklistResult> items() {
        return List.of(speed(), backups(), snapshots());
    }

    private ChecklistResult speed() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.SPEED);
        if (!hasHistory(item)) {
            return item.item();
        }
        ClusterMetricsHistory current = facts.current();
        long requests = current.sum(ClusterMetricsHistory.REQUESTS);
        item.figure(MaintenanceReportFormat.count(requests, "request"));
        facts.before()
                .ifPresent(before -> item.trend("requests "
                        + MaintenanceReportFormat.change(before.sum(ClusterMetricsHistory.REQUESTS), requests)));
        time(item, "put", HistoryMetric.PUT_P99_MICROS);
        time(item, "get", HistoryMetric.GET_P99_MICROS);
        long gets = current.sum(List.of(HistoryMetric.GETS));
        if (gets > 0) {
            item.figure("cache hit rate "
                    + MaintenanceReportFormat.percent(current.sum(List.of(HistoryMetric.CACHE_HITS)), gets));
        }
        item.figure(MaintenanceReportFormat.count(current.leaderChanges(), "leader change"));
        return item.item();
    }

    private void time(ChecklistResultBuilder item, String what, HistoryMetric time) {
        long usual = facts.current().usual(time);
        if (usual == 0) {
            return;
        }
        item.figure(what + " p99 typically " + MaintenanceReportFormat.micros(usual) + ", peak "
                + MaintenanceReportFormat.micros(
                        facts.current().peak(time).orElseThrow().getValue()));
        long before = facts.before().map(history -> history.usual(time)).orElse(0L);
        if (before > 0) {
            item.trend(what + " p99 " + MaintenanceReportFormat.change(before, usual));
        }
        Instant weekAgo = facts.now().minus(Cadence.WEEKLY.length());
        ClusterMetricsHistory open = facts.hours().from(facts.openSince(ChecklistItem.SPEED));
        long lately = facts.hours().from(weekAgo).usual(time);
        long formerly = facts.hours().before(weekAgo).usual(time);
        if (open.usual(time) > SLOW_MICROS && open.highest(time).size() >= HOURS_MIN) {
            item.due(
                    "recent " + what + " p99 latency is " + MaintenanceReportFormat.micros(open.usual(time)),
                    "raftkvctl doctor");
        } else if (formerly > 0 && lately >= Math.max(NOTICED_MICROS, 2 * formerly)) {
            item.note(
                    what + " p99 latency was " + MaintenanceReportFormat.micros(lately) + " in the last week, up from "
                            + MaintenanceReportFormat.micros(formerly),
                    "raftkvctl doctor");
        }
    }

    private ChecklistResult backups() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.BACKUPS);
        item.notSeen(facts.shelves().gaps());
        facts.shelves().found().forEach(shelf -> backups(item, shelf));
        return item.item();
    }

    private void backups(ChecklistResultBuilder item, ClusterBackupSummary shelf) {
        String status = "raftkvctl backup status" + shelf.option();
        String remedy = shelf.copy() ? status : "raftkvctl backup create" + shelf.option();
        Optional<Instant> newest =
                shelf.verified().stream().map(ReportedBackup::time).max(Comparator.naturalOrder());
        if (newest.isEmpty()) {
            item.due(shelf.name() + " has no verified backup of this cluster", remedy);
        } else if (newest.get().isAfter(facts.now().plus(Duration.ofMinutes(1)))) {
            item.due(
                    "the newest backup in " + shelf.name() + " is dated in the future, so its age is not known",
                    status);
        } else {
            item.figure(MaintenanceReportFormat.count(shelf.verified().size(), "verified backup") + " in "
                    + shelf.name() + ", the newest created " + facts.ago(newest.get()));
            if (newest.get().plus(shelf.maxAge()).isBefore(facts.now())) {
                item.due("the newest backup in " + shelf.name() + " is too old", remedy);
            }
        }
        shelf.lost().ifPresent(id -> item.due(id + " in " + shelf.name() + " cannot be restored", remedy));
        if (shelf.copy()) {
            return;
        }
        if (shelf.lastRunFailed()) {
            item.due("the last backup attempt failed", status, remedy);
        }
        item.figure((shelf.scheduled().backups() ? "scheduled" : "not scheduled") + " on this machine");
        List<ReportedBackup> full = shelf.verified().stream()
                .filter(backup ->
                        backup.full() && !backup.time().isBefore(facts.period().since()))
                .sorted(Comparator.comparing(ReportedBackup::time))
                .toList();
        if (full.size() > 1) {
            long size = full.get(full.size() - 1).sizeBytes();
            item.trend("full backup size " + MaintenanceReportFormat.bytes(size) + ", "
                    + MaintenanceReportFormat.change(full.get(0).sizeBytes(), size) + " since "
                    + facts.day(full.get(0).time()));
        }
    }

    private ChecklistResult snapshots() {
        ChecklistResultBuilder item = new ChecklistResultBuilder(ChecklistItem.SNAPSHOTS);
        item.notSeen(facts.snapshots().gaps());
        if (hasHistory(item)) {
            long made = facts.current().sum(List.of(HistoryMetric.SNAPSHOTS));
            item.figure(MaintenanceReportFormat.count(made, "snapshot") + " taken");
            facts.before()
                    .ifPresent(before -> item.trend(
                            MaintenanceReportFormat.count(before.sum(List.of(HistoryMetric.SNAPSHOTS)), "snapshot")
                                    + " in the previous period"));
        }
        List<NodeSnapshotSummary> nodes = facts.snapshots().found();
        nodes.stream()
                .max(Comparator.comparingLong(NodeSnapshotSummary::logEntries))
                .ifPresent(furthest -> item.figure(furthest.node()
                        + furthest.newest()
                                .map(time -> " took its latest snapshot " + facts.ago(time))
                                .orElse(" has no snapshot yet")
                        + " (log entries not covered: " + MaintenanceReportFormat.number(furthest.logEntries()) + ")"));
        List<ReportEvent> troubles = facts.happenings(Instant.EPOCH).stream()
                .filter(each -> each.kind() == ReportEventKind.SNAPSHOT)
                .toList();
        nodes.forEach(node -> snapshots(item, node, troubles));
        return item.item();
    }

    /** A new snapshot ends every trouble with the ones before. */
    private void snapshots(ChecklistResultBuilder item, NodeSnapshotSummary node, List<ReportEvent> troubles) {
        String remedy = "raftkvctl snapshot create --node " + node.node();
        if (node.logEntries() > LOG_ENTRIES_MAX) {
            item.note(
                    node.node() + " has " + MaintenanceReportFormat.number(node.logEntries())
                            + " log entries that no snapshot covers",
                    remedy);
        }
        troubles.stream()
                .filter(each -> each.node().equals(node.node()))
                .max(Comparator.comparing(ReportEvent::time))
                .ifPresent(last -> {
                    String words = last.words() + " on " + facts.minute(last.time());
                    if (node.newest().filter(last.time()::isBefore).isEmpty()) {
                        item.due(words + ", and has not taken a snapshot since", remedy);
                    } else if (facts.period().contains(last.time())) {
                        item.note(words + ", but has taken a snapshot since");
                    }
                });
    }
}
