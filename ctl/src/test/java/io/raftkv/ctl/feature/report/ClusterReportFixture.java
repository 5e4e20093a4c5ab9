package io.raftkv.ctl.feature.report;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.client.CertificateExpiry;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.ClusterVerdict;
import io.raftkv.ctl.base.cluster.ContextDrift;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.audit.MassChange;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.diagnosis.StalledBackup;
import io.raftkv.ctl.service.history.ClusterEventLog;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.NodeHistory;
import io.raftkv.ctl.service.kit.KitState;
import io.raftkv.ctl.service.kit.KitStatus;
import io.raftkv.ctl.service.schedule.ScheduleCoverage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The report data of a healthy three-node cluster. A test changes the fields to introduce a problem. */
final class ClusterReportFixture {
    static final Instant NOW = Instant.parse("2026-04-10T07:20:00Z");
    static final List<String> NODES = List.of("node1", "node2", "node3");
    static final long GIB = 1L << 30;

    Duration period = Duration.ofDays(30);
    Duration age = Duration.ofDays(70);
    ZoneId zone = ZoneId.of("Europe/Berlin");
    /** Changes an hour's metrics. An hour whose metrics are cleared is omitted. */
    StatsEditor statsEditor = (node, time, stats) -> {};

    final Map<String, String> historyErrors = new HashMap<>();
    final Map<String, List<HistoryEvent>> events = new HashMap<>();
    final List<ClusterFinding> findings = new ArrayList<>();
    final List<ReportedAuditEntry> requests = new ArrayList<>();
    final List<MassChange> deletions = new ArrayList<>();
    final List<CompletedCommand> commands = new ArrayList<>();
    final Map<ChecklistItem, SignOff> signOffs = new EnumMap<>(ChecklistItem.class);
    PartialResult<FiredAlert> alerts = PartialResult.of(List.of());
    PartialResult<TokenUsageSummary> tokens = PartialResult.of(List.of(token("ada", 40, 325)));
    PartialResult<ClusterBackupSummary> repositories =
            repository(hoursAgo(5), Optional.of(daysAgo(9)), Optional.empty());
    List<StalledBackup> stalledBackups = List.of();
    SecurityMode securityMode = SecurityMode.SECURED;
    KitStatus kit = new KitStatus(KitState.CURRENT, "the recovery kit is current");
    Instant certificateEnd = daysAgo(-300);
    /** A fresh 24-hour certificate, which is never due and must not hide the other certificate. */
    final CertificateExpiry shortLived = new CertificateExpiry("member.pem", hoursAgo(1), hoursAgo(-23));

    Instant snapshot = hoursAgo(2);

    interface StatsEditor {
        void edit(String node, Instant time, Map<HistoryMetric, Long> stats);
    }

    static Instant hoursAgo(long hours) {
        return NOW.minus(Duration.ofHours(hours));
    }

    static Instant daysAgo(long days) {
        return hoursAgo(24 * days);
    }

    static TokenUsageSummary token(String name, int daysOld, int daysLeft) {
        return new TokenUsageSummary(name, daysAgo(daysOld), Optional.of(daysAgo(-daysLeft)), true, true, false);
    }

    static PartialResult<ClusterBackupSummary> repository(
            Instant newest, Optional<Instant> goodDrill, Optional<Instant> failedDrill) {
        List<ReportedBackup> backups =
                List.of(new ReportedBackup(daysAgo(28), 400 << 20, true), new ReportedBackup(newest, 440 << 20, true));
        return PartialResult.of(List.of(new ClusterBackupSummary(
                "main",
                "",
                false,
                backups,
                Optional.empty(),
                false,
                goodDrill,
                failedDrill,
                new ScheduleCoverage(true, true),
                Duration.ofHours(26))));
    }

    void event(String node, Instant time, String code, Object... details) {
        events.computeIfAbsent(node, first -> new ArrayList<>()).add(HistoryEvent.of(time, code, details));
    }

    void signOff(ChecklistItem checklistItem, Instant time) {
        signOffs.put(checklistItem, new SignOff(time.toEpochMilli(), "ada"));
    }

    MaintenanceReport report() {
        return MaintenanceReport.of(facts(), "");
    }

    ChecklistResult item(ChecklistItem checklistItem) {
        return report().items().get(checklistItem.ordinal());
    }

    String html() throws IOException {
        ReportData reportData = facts();
        return HtmlReportRenderer.render(MaintenanceReport.of(reportData, ""), reportData);
    }

    ReportData facts() {
        SortedMap<String, PartialResult<NodeHistory>> reported = new TreeMap<>();
        NODES.forEach(id -> reported.put(
                id,
                historyErrors.containsKey(id)
                        ? PartialResult.absent(historyErrors.get(id))
                        : PartialResult.of(List.of(history(id)))));
        PartialResult<NodeHistory> histories = PartialResult.ofNodes(reported);
        return new ReportData(
                new TimeRange(NOW.minus(period), NOW),
                zone,
                new ClusterStatus(
                        "prod",
                        "c0ffee",
                        1L,
                        ClusterVerdict.HEALTHY,
                        "node1",
                        3L,
                        3,
                        1,
                        NODES.stream().map(ClusterReportFixture::status).toList(),
                        findings,
                        ContextDrift.NONE,
                        null),
                histories,
                ClusterEventLog.EMPTY,
                ClusterMetricsHistory.of(HistoryResolution.HOUR, histories.found()),
                alerts,
                PartialResult.of(requests),
                new AggregatedRequests(deletions, List.of(), List.of()),
                PartialResult.of(commands),
                PartialResult.of(NODES.stream()
                        .map(id -> new NodeSnapshotSummary(id, Optional.of(snapshot), 4120))
                        .toList()),
                PartialResult.of(NODES.stream()
                        .map(id -> new NodeSecuritySummary(
                                id,
                                securityMode,
                                List.of(shortLived, new CertificateExpiry("node.pem", daysAgo(400), certificateEnd))))
                        .toList()),
                tokens,
                repositories,
                PartialResult.of(stalledBackups),
                kit,
                signOffs);
    }

    private static NodeStatus status(String id) {
        return new NodeStatus(
                id,
                "follower",
                "Voter",
                "up",
                "1.2.0",
                9L,
                0L,
                0L,
                1,
                60,
                40 * GIB,
                GIB,
                1000L,
                1L,
                600L,
                "1",
                false,
                true,
                true,
                id + ":7000",
                "http://" + id,
                "c0ffee/1",
                List.of(),
                null);
    }

    List<NodeHistory> histories() {
        return NODES.stream().map(this::history).toList();
    }

    private NodeHistory history(String id) {
        List<HistorySample> hours = new ArrayList<>();
        for (Instant time = HistoryResolution.HOUR.startOf(NOW.minus(age));
                time.isBefore(NOW);
                time = time.plusSeconds(3600)) {
            Map<HistoryMetric, Long> stats = new EnumMap<>(HistoryMetric.class);
            stats.putAll(Map.of(
                    HistoryMetric.SECONDS,
                    3600L,
                    HistoryMetric.GETS,
                    1000L,
                    HistoryMetric.PUT_P99_MICROS,
                    3000L,
                    HistoryMetric.KEYS,
                    1000L,
                    HistoryMetric.FREE_BYTES,
                    40 * GIB,
                    HistoryMetric.DISK_BYTES,
                    100 * GIB,
                    HistoryMetric.HEAP_BYTES,
                    GIB / 4,
                    HistoryMetric.HEAP_MAX_BYTES,
                    2 * GIB));
            statsEditor.edit(id, time, stats);
            if (!stats.isEmpty()) {
                hours.add(HistorySample.of(time, stats));
            }
        }
        return NodeHistory.of(id, hours, events.getOrDefault(id, List.of()));
    }
}
