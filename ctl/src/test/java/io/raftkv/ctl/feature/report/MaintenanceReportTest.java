package io.raftkv.ctl.feature.report;

import static io.raftkv.ctl.feature.report.ClusterReportFixture.GIB;
import static io.raftkv.ctl.feature.report.ClusterReportFixture.NOW;
import static io.raftkv.ctl.feature.report.ClusterReportFixture.daysAgo;
import static io.raftkv.ctl.feature.report.ClusterReportFixture.hoursAgo;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.AuditSummary;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.service.audit.MassChange;
import io.raftkv.ctl.service.credentials.SecurityMode;
import io.raftkv.ctl.service.diagnosis.StalledBackup;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.kit.KitState;
import io.raftkv.ctl.service.kit.KitStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests when the items of the maintenance checklist in {@code raftkvctl report} become due. An event keeps an item due
 * for the item's interval (1, 7, 31 or 92 days), or until an operator signs the item off.
 */
final class MaintenanceReportTest {
    private final ClusterReportFixture cluster = new ClusterReportFixture();

    private ChecklistVerdict verdict(ChecklistItem checklistItem) {
        return cluster.item(checklistItem).verdict();
    }

    private List<ChecklistItem> due() {
        return cluster.report().itemsWith(ChecklistVerdict.DUE).stream()
                .map(ChecklistResult::id)
                .toList();
    }

    @Test
    void shouldListAllChecklistItemsWithNoneDueInHealthyCluster() {
        MaintenanceReport maintenanceReport = cluster.report();

        assertThat(maintenanceReport.items()).extracting(ChecklistResult::id).containsExactly(ChecklistItem.values());
        assertThat(Stream.of(Cadence.values())
                        .map(list -> maintenanceReport.of(list).size()))
                .containsExactly(3, 3, 5, 4);
        assertThat(maintenanceReport.items()).allMatch(checklistResult -> checklistResult.figure() != null);
        assertThat(maintenanceReport.items())
                .extracting(ChecklistResult::verdict)
                .containsOnly(ChecklistVerdict.GOOD, ChecklistVerdict.LATER);
        assertThat(maintenanceReport.exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldReferenceOnlyExistingRunbooks() {
        assertThat(ChecklistItem.values())
                .allMatch(checklistItem -> Stream.of("../runbooks", "../runbooks/alerts")
                        .anyMatch(directory -> Files.exists(Path.of(directory, checklistItem.runbook() + ".md"))));
    }

    @Test
    void shouldShowNoDueItemsOrTrendsForNewCluster() {
        cluster.age = Duration.ofHours(1);
        cluster.repositories = ClusterReportFixture.repository(hoursAgo(1), Optional.empty(), Optional.empty());

        assertThat(due()).isEmpty();
        assertThat(cluster.item(ChecklistItem.SPEED).trend()).isNull();
        assertThat(verdict(ChecklistItem.RESTORE)).isEqualTo(ChecklistVerdict.LATER);
        assertThat(cluster.item(ChecklistItem.CAPACITY).notSeen())
                .containsExactly("node1, node2, node3: a forecast requires 8 days of history");
    }

    @Test
    void shouldNotRateItemAsGoodWithoutData() {
        cluster.historyErrors.put("node2", "the node is down");
        cluster.repositories = PartialResult.absent("no repository was given");
        cluster.alerts = PartialResult.absent("no Prometheus");

        assertThat(cluster.report().itemsWith(ChecklistVerdict.UNKNOWN))
                .extracting(ChecklistResult::id)
                .contains(
                        ChecklistItem.ALERTS,
                        ChecklistItem.ERRORS,
                        ChecklistItem.SPEED,
                        ChecklistItem.BACKUPS,
                        ChecklistItem.RESTORE,
                        ChecklistItem.CAPACITY);
        assertThat(cluster.item(ChecklistItem.ERRORS).notSeen()).containsExactly("node2: the node is down");
        assertThat(cluster.report().exitCode()).isEqualTo(ExitCode.OK);

        cluster.tokens = PartialResult.failure("forbidden");
        assertThat(cluster.report().exitCode()).isEqualTo(ExitCode.PARTIAL);
    }

    @Test
    void shouldKeepACrashDueForADayOrUntilItIsSignedOff() {
        cluster.event("node2", hoursAgo(25), HistoryEvent.VANISHED);
        assertThat(verdict(ChecklistItem.ERRORS)).isEqualTo(ChecklistVerdict.NOTE);

        cluster.event("node2", hoursAgo(5), HistoryEvent.VANISHED);
        cluster.signOff(ChecklistItem.ERRORS, hoursAgo(6));
        assertThat(cluster.item(ChecklistItem.ERRORS).reasons())
                .containsExactly("node2 terminated unexpectedly 2 times, most recently on 2026-04-10 04:20");
        assertThat(cluster.report().exitCode()).isEqualTo(ExitCode.UNHEALTHY);

        cluster.signOff(ChecklistItem.ERRORS, hoursAgo(4));
        assertThat(due()).isEmpty();
    }

    @Test
    void shouldIgnoreSignOffForOngoingProblem() {
        cluster.alerts = PartialResult.of(List.of(new FiredAlert("FollowerLag", "warning", "node3", daysAgo(3), null)));
        cluster.repositories =
                ClusterReportFixture.repository(hoursAgo(27), Optional.of(daysAgo(9)), Optional.of(daysAgo(2)));
        cluster.certificateEnd = daysAgo(-13);
        cluster.tokens = PartialResult.of(List.of(ClusterReportFixture.token("billing", 352, 13)));
        cluster.findings.add(
                new ClusterFinding(FindingSeverity.FAILURE, FindingCode.DISK_RESERVE, "node1", "no room", null));
        cluster.event("node3", hoursAgo(1), HistoryEvent.SNAPSHOT_FAILED);
        Stream.of(ChecklistItem.values()).forEach(checklistItem -> cluster.signOff(checklistItem, NOW));

        assertThat(due())
                .containsExactly(
                        ChecklistItem.ALERTS,
                        ChecklistItem.DISK,
                        ChecklistItem.BACKUPS,
                        ChecklistItem.SNAPSHOTS,
                        ChecklistItem.TOKENS,
                        ChecklistItem.RESTORE,
                        ChecklistItem.SECURITY);

        cluster.snapshot = NOW;
        assertThat(verdict(ChecklistItem.SNAPSHOTS)).isEqualTo(ChecklistVerdict.NOTE);
    }

    @Test
    void shouldCompleteManualTaskBySignOffOrMatchingCommand() {
        cluster.age = Duration.ofDays(100);
        cluster.event("node1", daysAgo(99), HistoryEvent.STARTED, "version", "1.2.0");
        cluster.event("node1", daysAgo(93), HistoryEvent.FAILED);
        cluster.event("node1", daysAgo(40), HistoryEvent.STARTED, "version", "1.3.0");
        cluster.commands.add(new CompletedCommand(daysAgo(2), "bench run", false));
        assertThat(due())
                .containsExactly(
                        ChecklistItem.DOCS,
                        ChecklistItem.SECURITY,
                        ChecklistItem.PERFORMANCE,
                        ChecklistItem.RECOVERY,
                        ChecklistItem.RUNBOOKS);

        cluster.signOff(ChecklistItem.DOCS, daysAgo(39));
        cluster.signOff(ChecklistItem.RUNBOOKS, daysAgo(39));
        cluster.signOff(ChecklistItem.SECURITY, daysAgo(91));
        cluster.commands.add(new CompletedCommand(daysAgo(2), "bench run", true));
        cluster.commands.add(new CompletedCommand(daysAgo(2), "restore run", false));
        assertThat(due()).isEmpty();

        cluster.signOff(ChecklistItem.SECURITY, daysAgo(93));
        assertThat(due()).containsExactly(ChecklistItem.SECURITY);
    }

    @Test
    void shouldCompareWithPreviousPeriod() {
        cluster.statsEditor = (node, time, stats) -> {
            if (time.isAfter(hoursAgo(30 * 24 + 1))) {
                stats.putAll(Map.of(HistoryMetric.GETS, 1500L, HistoryMetric.PUT_P99_MICROS, 150_000L));
            }
        };

        assertThat(cluster.item(ChecklistItem.SPEED).trend()).isEqualTo("requests up 50%; put p99 up 4,900%");
        assertThat(due()).containsExactly(ChecklistItem.SPEED);
    }

    /** Each node serves 1,000 requests per hour. An outage needs at least 100 failures and an error rate above 5%. */
    @Test
    void shouldDistinguishOutageFromLeaderChange() {
        Instant hour = HistoryResolution.HOUR.startOf(hoursAgo(3));
        cluster.statsEditor = (node, time, stats) -> stats.put(HistoryMetric.REFUSALS, time.equals(hour) ? 10L : 0);
        assertThat(verdict(ChecklistItem.ERRORS)).isEqualTo(ChecklistVerdict.GOOD);

        cluster.statsEditor = (node, time, stats) -> stats.put(HistoryMetric.REFUSALS, time.equals(hour) ? 400L : 0);
        assertThat(cluster.item(ChecklistItem.ERRORS).reasons())
                .containsExactly("1,200 requests failed or were rejected in the hour starting 2026-04-10 06:00");
    }

    @Test
    void shouldMakeCapacityDueAMonthBeforeADiskIsFull() {
        cluster.statsEditor = (node, time, stats) -> {
            if (node.equals("node2")) {
                stats.put(
                        HistoryMetric.FREE_BYTES,
                        20 * GIB + Duration.between(time, NOW).toHours() * GIB / 24);
            }
        };

        assertThat(due()).containsExactly(ChecklistItem.CAPACITY);
        assertThat(cluster.item(ChecklistItem.CAPACITY).reasons().get(0))
                .startsWith("the disk of node2 will be full around 2026-04-");
    }

    @Test
    void shouldFlagCredentialGuessingAndNewAdministrators() {
        cluster.requests.add(new ReportedAuditEntry(daysAgo(40), "ada", "10.0.0.1", "POST /admin/snapshot", true, 0));
        cluster.requests.add(new ReportedAuditEntry(daysAgo(4), "ada", "10.0.0.1", "POST /admin/snapshot", true, 0));
        cluster.requests.add(new ReportedAuditEntry(daysAgo(3), "eve", "10.0.0.9", "POST /admin/tokens", true, 0));
        assertThat(cluster.item(ChecklistItem.AUDIT).reasons()).containsExactly("new identities in this period: eve");
        assertThat(due()).isEmpty();

        cluster.requests.add(new ReportedAuditEntry(daysAgo(3), "anonymous", "10.0.0.9", "GET /keys", false, 700));
        assertThat(due()).containsExactly(ChecklistItem.AUDIT);
    }

    @Test
    void shouldOmitKeyPrefixesFromAccessErrors() {
        String refusal = "this request needs the role monitor, but the token's role is write planted/";
        cluster.findings.add(
                new ClusterFinding(FindingSeverity.FAILURE, FindingCode.NODE_DOWN, "node1", refusal, null));

        assertThat(cluster.item(ChecklistItem.ALERTS).reasons())
                .containsExactly("node1: this request needs the role monitor");
    }

    @Test
    void shouldNotMarkDeliberateSecurityChoicesAsDue() {
        cluster.securityMode = SecurityMode.UNSECURED;
        cluster.tokens = PartialResult.of(List.of(
                ClusterReportFixture.token("for-a-week", 2, 5),
                new TokenUsageSummary("backup-main", daysAgo(500), Optional.empty(), true, false, true)));

        assertThat(due()).isEmpty();
        assertThat(verdict(ChecklistItem.SECURITY)).isEqualTo(ChecklistVerdict.NOTE);
    }

    @Test
    void shouldCountAQuorumLossAsOneIncidentAndNotAsARehearsal() {
        cluster.event("node1", hoursAgo(3), HistoryEvent.NO_LEADER, "silent", "node8,node9,");
        cluster.event(
                "node1",
                hoursAgo(2),
                HistoryEvent.STARTED,
                "epoch",
                "" + hoursAgo(2).getEpochSecond());
        cluster.commands.add(new CompletedCommand(hoursAgo(2), "recover quorum", true));

        assertThat(due()).containsExactly(ChecklistItem.ERRORS);
        assertThat(verdict(ChecklistItem.RECOVERY)).isEqualTo(ChecklistVerdict.LATER);
        assertThat(cluster.item(ChecklistItem.RUNBOOKS).figure())
                .startsWith("1 incident recorded: the cluster lost quorum");
        assertThat(cluster.item(ChecklistItem.AUDIT).notSeen())
                .singleElement()
                .asString()
                .startsWith("node8, node9: history and audit log before");
    }

    @Test
    void shouldGiveVerdictsThatFollowFromTheSummaryOnAYoungCluster() {
        cluster.age = Duration.ofHours(1);
        cluster.statsEditor = (node, time, stats) -> stats.put(HistoryMetric.PUT_P99_MICROS, 475_000L);
        cluster.event("node2", hoursAgo(1), HistoryEvent.DISK_SPACE_LOW);

        assertThat(verdict(ChecklistItem.SPEED)).isEqualTo(ChecklistVerdict.UNKNOWN);
        assertThat(cluster.item(ChecklistItem.DISK).figure()).startsWith("node2 fell below its disk reserve on");
    }

    @Test
    void shouldNoteAMassDeletionButNotASteadyWorkload() {
        cluster.deletions.add(
                new MassChange("queue", "10.0.0.1", new AuditSummary(hoursAgo(9), hoursAgo(1), 9000, 9000, 0), false));
        cluster.deletions.add(
                new MassChange("billing", "10.0.0.9", new AuditSummary(hoursAgo(2), hoursAgo(2), 1, 200, 0), false));

        assertThat(cluster.item(ChecklistItem.AUDIT).reasons())
                .containsExactly("billing at 10.0.0.9 deleted 200 keys on 2026-04-10 07:20");
    }

    @Test
    void shouldNoteEverySyncThatDeletedKeys() {
        cluster.deletions.add(
                new MassChange("ci", "10.0.0.5", new AuditSummary(hoursAgo(3), hoursAgo(3), 1, 400, 0), true));
        cluster.deletions.add(
                new MassChange("ci", "10.0.0.5", new AuditSummary(hoursAgo(2), hoursAgo(2), 1, 1, 0), true));

        assertThat(cluster.item(ChecklistItem.AUDIT).reasons())
                .containsExactly(
                        "ci at 10.0.0.5 deleted 400 keys with kv import --prune on 2026-04-10 06:20",
                        "ci at 10.0.0.5 deleted 1 key with kv import --prune on 2026-04-10 07:20");
    }

    @Test
    void shouldNoteAMissingKitAndMakeAnOutdatedKitDue() {
        cluster.kit = new KitStatus(KitState.MISSING, "no kit");
        assertThat(verdict(ChecklistItem.BACKUPS)).isEqualTo(ChecklistVerdict.NOTE);

        cluster.kit = new KitStatus(KitState.OUTDATED, "old kit");
        assertThat(due()).containsExactly(ChecklistItem.BACKUPS);
        assertThat(cluster.item(ChecklistItem.BACKUPS).actions()).containsExactly(KitStatus.REMEDY);
    }

    @Test
    void shouldMakeAStalledContinuousBackupDueDespiteARecentBackup() {
        cluster.stalledBackups = List.of(new StalledBackup(Duration.ofSeconds(125)));

        assertThat(due()).containsExactly(ChecklistItem.BACKUPS);
        assertThat(cluster.item(ChecklistItem.BACKUPS).reasons())
                .singleElement()
                .asString()
                .contains("continuous backup is 2m");
    }
}
