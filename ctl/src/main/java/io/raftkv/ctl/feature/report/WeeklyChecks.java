package io.raftkv.ctl.feature.report;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.ctl.service.diagnosis.StalledBackup;
import io.raftkv.ctl.service.kit.KitStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Runs the weekly checks: latency, backups and snapshots. */
final class WeeklyChecks extends MaintenanceChecks {
    /** Matches the threshold of the {@code HighWriteLatency} alert. */
    private static final long SLOW_MICROS = 100_000;
    /** A doubling of latency is insignificant below this value. */
    private static final long SIGNIFICANT_MICROS = 10_000;
    /** Matches the threshold of the {@code RaftLogGrowing} alert. */
    private static final long LOG_ENTRIES_MAX = 50_000;
    /** The minimum history, because an agent's slow first minutes are not representative. */
    private static final int HOURS_MIN = 6;

    WeeklyChecks(ReportData reportData) {
        super(reportData);
    }

    @Override
    List<ChecklistResult> items() {
        return List.of(
                check(ChecklistItem.SPEED, this::latency),
                check(ChecklistItem.BACKUPS, this::backups),
                check(ChecklistItem.SNAPSHOTS, this::snapshots));
    }

    private void latency(ChecklistResultBuilder item) {
        if (!hasHistory(item)) {
            return;
        }
        item.unchecked(reportData.lostRecords());
        noteEvents(item, ReportEventKind.SLOW_DISK);
        ClusterMetricsHistory current = reportData.current();
        long requests = current.sum(ClusterMetricsHistory.REQUESTS);
        item.summary(ReportValueFormat.count(requests, "request"));
        reportData
                .previousPeriod()
                .ifPresent(before -> item.trend(
                        "requests " + ReportValueFormat.change(before.sum(ClusterMetricsHistory.REQUESTS), requests)));
        time(item, "put", HistoryMetric.PUT_P99_MICROS);
        time(item, "get", HistoryMetric.GET_P99_MICROS);
        long gets = current.sum(List.of(HistoryMetric.GETS));
        if (gets > 0) {
            item.summary("cache hit rate "
                    + ReportValueFormat.percent(current.sum(List.of(HistoryMetric.CACHE_HITS)), gets));
        }
        item.summary(
                ReportValueFormat.count(Math.max(current.leaderChanges(), loggedLeaderChanges()), "leader change"));
    }

    /** Counts the changes in the event log, which outlives the counters of a restored or replaced node. */
    private long loggedLeaderChanges() {
        List<String> leaders = reportData
                .events(ReportEventKind.LEADER, reportData.period().since())
                .stream()
                .map(ReportEvent::node)
                .toList();
        return IntStream.range(1, leaders.size())
                .filter(at -> !leaders.get(at).equals(leaders.get(at - 1)))
                .count();
    }

    private void time(ChecklistResultBuilder item, String operation, HistoryMetric time) {
        long median = reportData.current().median(time);
        if (median == 0) {
            return;
        }
        item.summary(operation + " p99 typically " + ReportValueFormat.micros(median) + ", peak "
                + ReportValueFormat.micros(
                        reportData.current().peak(time).orElseThrow().getValue()));
        long before =
                reportData.previousPeriod().map(history -> history.median(time)).orElse(0L);
        if (before > 0) {
            item.trend(operation + " p99 " + ReportValueFormat.change(before, median));
        }
        Instant weekAgo = reportData.now().minus(Cadence.WEEKLY.length());
        ClusterMetricsHistory open = reportData.hours().from(reportData.openSince(ChecklistItem.SPEED));
        long recent = reportData.hours().from(weekAgo).median(time);
        long previous = reportData.hours().before(weekAgo).median(time);
        if (open.median(time) > SLOW_MICROS && open.highest(time).size() >= HOURS_MIN) {
            item.due(
                    "recent " + operation + " p99 latency is " + ReportValueFormat.micros(open.median(time)),
                    "raftkvctl doctor");
        } else if (median > SLOW_MICROS) {
            String excess = "typical " + operation + " p99 latency is above the limit of "
                    + ReportValueFormat.micros(SLOW_MICROS);
            if (reportData.hours().highest(time).size() < HOURS_MIN) {
                item.unchecked(List.of(excess + ", but a verdict requires " + HOURS_MIN + " hours of history"));
            } else {
                item.note(excess + " for this period", "raftkvctl doctor");
            }
        } else if (previous > 0 && recent >= Math.max(SIGNIFICANT_MICROS, 2 * previous)) {
            item.note(
                    operation + " p99 latency was " + ReportValueFormat.micros(recent) + " in the last week, up from "
                            + ReportValueFormat.micros(previous),
                    "raftkvctl doctor");
        }
    }

    private void backups(ChecklistResultBuilder item) {
        item.unchecked(reportData.repositories().gaps());
        reportData.repositories().found().forEach(clusterBackupSummary -> backups(item, clusterBackupSummary));
        item.unchecked(reportData.stalledBackups().gaps());
        reportData.stalledBackups().found().forEach(backup -> item.due(backup.describe(), StalledBackup.REMEDY.text()));
        noteEvents(item, ReportEventKind.BACKUP);
        String kit = ReportValueFormat.redact(reportData.kit().description());
        switch (reportData.kit().state()) {
            case CURRENT -> item.summary(kit);
            case MISSING -> item.note(kit, KitStatus.REMEDY);
            case OUTDATED -> item.due(kit, KitStatus.REMEDY);
            case UNKNOWN -> item.unchecked(List.of(kit));
        }
    }

    private void backups(ChecklistResultBuilder item, ClusterBackupSummary clusterBackupSummary) {
        String status = "raftkvctl backup status" + clusterBackupSummary.option();
        String remedy =
                clusterBackupSummary.copy() ? status : "raftkvctl backup create" + clusterBackupSummary.option();
        Optional<Instant> newest = clusterBackupSummary.verified().stream()
                .map(ReportedBackup::time)
                .max(Comparator.naturalOrder());
        if (newest.isEmpty()) {
            item.due(clusterBackupSummary.name() + " has no verified backup of this cluster", remedy);
        } else if (newest.get().isAfter(reportData.now().plus(Duration.ofMinutes(1)))) {
            item.due(
                    "the newest backup in " + clusterBackupSummary.name()
                            + " is dated in the future, so its age is not known",
                    status);
        } else {
            item.summary(ReportValueFormat.count(clusterBackupSummary.verified().size(), "verified backup") + " in "
                    + clusterBackupSummary.name() + ", the newest created " + reportData.ago(newest.get()));
            if (newest.get().plus(clusterBackupSummary.maxAge()).isBefore(reportData.now())) {
                item.due("the newest backup in " + clusterBackupSummary.name() + " is too old", remedy);
            }
        }
        clusterBackupSummary
                .lost()
                .ifPresent(id -> item.due(id + " in " + clusterBackupSummary.name() + " cannot be restored", remedy));
        if (clusterBackupSummary.copy()) {
            return;
        }
        if (clusterBackupSummary.lastRunFailed()) {
            item.due("the last backup attempt failed", status, remedy);
        }
        item.summary((clusterBackupSummary.scheduled().backups() ? "scheduled" : "not scheduled") + " on this machine");
        List<ReportedBackup> full = clusterBackupSummary.verified().stream()
                .filter(backup -> backup.full()
                        && !backup.time().isBefore(reportData.period().since()))
                .sorted(Comparator.comparing(ReportedBackup::time))
                .toList();
        if (full.size() > 1) {
            long size = full.get(full.size() - 1).sizeBytes();
            item.trend("full backup size " + ReportValueFormat.bytes(size) + ", "
                    + ReportValueFormat.change(full.get(0).sizeBytes(), size) + " since "
                    + reportData.day(full.get(0).time()));
        }
    }

    private void snapshots(ChecklistResultBuilder item) {
        item.unchecked(reportData.snapshots().gaps());
        if (hasHistory(item)) {
            long taken = reportData.current().sum(List.of(HistoryMetric.SNAPSHOTS));
            item.summary(ReportValueFormat.count(taken, "snapshot") + " taken by the current members in this period");
            reportData
                    .previousPeriod()
                    .ifPresent(before ->
                            item.trend(ReportValueFormat.count(before.sum(List.of(HistoryMetric.SNAPSHOTS)), "snapshot")
                                    + " in the previous period"));
        }
        List<NodeSnapshotSummary> nodes = reportData.snapshots().found();
        nodes.stream()
                .max(Comparator.comparingLong(NodeSnapshotSummary::logEntries))
                .ifPresent(furthest -> item.summary(furthest.node()
                        + furthest.newest()
                                .map(time -> " has a snapshot from " + reportData.ago(time))
                                .orElse(" has no snapshot yet")
                        + " (log entries not covered: " + ReportValueFormat.number(furthest.logEntries()) + ")"));
        List<ReportEvent> problems = reportData.events(ReportEventKind.SNAPSHOT, Instant.EPOCH);
        nodes.forEach(node -> snapshots(item, node, problems));
    }

    /** Checks one node's snapshots. A new snapshot resolves all earlier snapshot problems. */
    private void snapshots(ChecklistResultBuilder item, NodeSnapshotSummary node, List<ReportEvent> problems) {
        String remedy = command("raftkvctl snapshot create --node %s", node.node());
        if (node.logEntries() > LOG_ENTRIES_MAX) {
            item.note(
                    node.node() + " has " + ReportValueFormat.number(node.logEntries())
                            + " log entries that no snapshot covers",
                    remedy);
        }
        problems.stream()
                .filter(each -> each.node().equals(node.node()))
                .max(Comparator.comparing(ReportEvent::time))
                .ifPresent(last -> {
                    String message = last.words() + " on " + reportData.minute(last.time());
                    if (node.newest().filter(last.time()::isBefore).isEmpty()) {
                        item.due(message + ", and has not taken a snapshot since", remedy);
                    } else if (reportData.period().contains(last.time())) {
                        item.note(message + ", but has taken a snapshot since");
                    }
                });
    }
}
