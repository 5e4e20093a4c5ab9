package io.raftkv.ctl.feature.report;

import static io.raftkv.ctl.feature.report.MadeUp.GIB;
import static io.raftkv.ctl.feature.report.MadeUp.NOW;
import static io.raftkv.ctl.feature.report.MadeUp.ago;
import static io.raftkv.ctl.feature.report.MadeUp.daysAgo;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Problem;
import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistoryResolution;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.service.credentials.Protection;
import io.raftkv.ctl.service.history.FiredAlert;
import io.raftkv.ctl.service.history.NodePast;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReviewTest {
    private final MadeUp cluster = new MadeUp();

    private ChecklistVerdict verdict(Chore chore) {
        return cluster.item(chore).verdict();
    }

    private List<Chore> due() {
        return cluster.review().with(ChecklistVerdict.DUE).stream()
                .map(Item::id)
                .toList();
    }

    @Test
    void shouldHaveEveryItemOfTheFourListsAndNothingDueInAWellKeptCluster() {
        Review review = cluster.review();

        assertThat(review.items()).extracting(Item::id).containsExactly(Chore.values());
        assertThat(Stream.of(Cadence.values()).map(list -> review.of(list).size()))
                .containsExactly(3, 3, 5, 4);
        assertThat(review.items()).allMatch(item -> item.figure() != null);
        assertThat(review.items())
                .extracting(Item::verdict)
                .containsOnly(ChecklistVerdict.GOOD, ChecklistVerdict.LATER);
        assertThat(review.exitCode()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldNameOnlyPagesThatExist() {
        assertThat(Chore.values())
                .allMatch(chore -> Stream.of("../runbooks", "../runbooks/alerts")
                        .anyMatch(directory -> Files.exists(Path.of(directory, chore.page() + ".md"))));
    }

    @Test
    void shouldAskNothingOfAClusterThatIsAnHourOldAndShowNoTrend() {
        cluster.age = Duration.ofHours(1);
        cluster.shelves = MadeUp.shelf(ago(1), Optional.empty(), Optional.empty());

        assertThat(due()).isEmpty();
        assertThat(cluster.item(Chore.SPEED).trend()).isNull();
        assertThat(verdict(Chore.RESTORE)).isEqualTo(ChecklistVerdict.LATER);
        assertThat(cluster.item(Chore.CAPACITY).notSeen())
                .containsExactly("node1, node2, node3: a forecast requires 8 days of history");
    }

    @Test
    void shouldCallNothingGoodThatWasNotSeen() {
        cluster.silent.put("node2", NodePast.TOO_OLD);
        cluster.shelves = Seen.absent("no repository was given");
        cluster.alerts = Seen.absent("no Prometheus");

        assertThat(cluster.review().with(ChecklistVerdict.UNKNOWN))
                .extracting(Item::id)
                .contains(Chore.ALERTS, Chore.ERRORS, Chore.SPEED, Chore.BACKUPS, Chore.RESTORE, Chore.CAPACITY);
        assertThat(cluster.item(Chore.ERRORS).notSeen())
                .containsExactly("node2: node history requires version 1.2 or later");
        assertThat(cluster.review().exitCode()).isEqualTo(ExitCode.OK);

        cluster.tokens = Seen.failure("forbidden");
        assertThat(cluster.review().exitCode()).isEqualTo(ExitCode.PARTIAL);
    }

    @Test
    void shouldKeepACrashDueForADayOrUntilItIsSignedOff() {
        cluster.event("node2", ago(25), HistoryEvent.VANISHED);
        assertThat(verdict(Chore.ERRORS)).isEqualTo(ChecklistVerdict.NOTE);

        cluster.event("node2", ago(5), HistoryEvent.VANISHED);
        cluster.signOff(Chore.ERRORS, ago(6));
        assertThat(cluster.item(Chore.ERRORS).reasons())
                .containsExactly("node2 terminated unexpectedly 2 times, most recently on 2026-04-10 04:20");
        assertThat(cluster.review().exitCode()).isEqualTo(ExitCode.UNHEALTHY);

        cluster.signOff(Chore.ERRORS, ago(4));
        assertThat(due()).isEmpty();
    }

    @Test
    void shouldLetNobodySignOffWhatIsStillWrong() {
        cluster.alerts = Seen.of(List.of(new FiredAlert("FollowerLag", "warning", "node3", daysAgo(3), null)));
        cluster.shelves = MadeUp.shelf(ago(27), Optional.of(daysAgo(9)), Optional.of(daysAgo(2)));
        cluster.certificateEnd = daysAgo(-13);
        cluster.tokens = Seen.of(List.of(MadeUp.token("billing", 352, 13)));
        cluster.findings.add(
                new ClusterFinding(FindingSeverity.FAILURE, "node1", new Problem("DISK_RESERVE", "no room")));
        cluster.event("node3", ago(1), HistoryEvent.SNAPSHOT_FAILED);
        Stream.of(Chore.values()).forEach(chore -> cluster.signOff(chore, NOW));

        assertThat(due())
                .containsExactly(
                        Chore.ALERTS,
                        Chore.DISK,
                        Chore.BACKUPS,
                        Chore.SNAPSHOTS,
                        Chore.TOKENS,
                        Chore.RESTORE,
                        Chore.SECURITY);

        cluster.snapshot = NOW;
        assertThat(verdict(Chore.SNAPSHOTS)).isEqualTo(ChecklistVerdict.NOTE);
    }

    @Test
    void shouldEndAPersonsTaskWithASignOffOrWithTheCommandThatDoesIt() {
        cluster.age = Duration.ofDays(100);
        cluster.event("node1", daysAgo(99), HistoryEvent.STARTED, "version", "1.2.0");
        cluster.event("node1", daysAgo(93), HistoryEvent.FAILED);
        cluster.event("node1", daysAgo(40), HistoryEvent.STARTED, "version", "1.3.0");
        cluster.commands.add(new CompletedCommand(daysAgo(2), "bench run", false));
        assertThat(due())
                .containsExactly(Chore.DOCS, Chore.SECURITY, Chore.PERFORMANCE, Chore.RECOVERY, Chore.RUNBOOKS);

        cluster.signOff(Chore.DOCS, daysAgo(39));
        cluster.signOff(Chore.RUNBOOKS, daysAgo(39));
        cluster.signOff(Chore.SECURITY, daysAgo(91));
        cluster.commands.add(new CompletedCommand(daysAgo(2), "bench run", true));
        cluster.commands.add(new CompletedCommand(daysAgo(2), "restore run", false));
        assertThat(due()).isEmpty();

        cluster.signOff(Chore.SECURITY, daysAgo(93));
        assertThat(due()).containsExactly(Chore.SECURITY);
    }

    @Test
    void shouldCompareWithTheEquallyLongTimeBefore() {
        cluster.spoiler = (node, time, figures) -> {
            if (time.isAfter(ago(30 * 24 + 1))) {
                figures.putAll(Map.of(HistoryMetric.GETS, 1500L, HistoryMetric.PUT_P99_MICROS, 150_000L));
            }
        };

        assertThat(cluster.item(Chore.SPEED).trend()).isEqualTo("requests up 50%; put p99 up 4,900%");
        assertThat(due()).containsExactly(Chore.SPEED);
    }

    @Test
    void shouldTellAnOutageFromAChangeOfLeader() {
        Instant hour = HistoryResolution.HOUR.startOf(ago(3));
        cluster.spoiler = (node, time, figures) -> figures.put(HistoryMetric.REFUSALS, time.equals(hour) ? 10L : 0);
        assertThat(verdict(Chore.ERRORS)).isEqualTo(ChecklistVerdict.GOOD);

        cluster.spoiler = (node, time, figures) -> figures.put(HistoryMetric.REFUSALS, time.equals(hour) ? 400L : 0);
        assertThat(cluster.item(Chore.ERRORS).reasons())
                .containsExactly("1,200 requests failed or were rejected in the hour starting 2026-04-10 06:00");
    }

    @Test
    void shouldMakeCapacityDueAMonthBeforeADiskIsFull() {
        cluster.spoiler = (node, time, figures) -> {
            if (node.equals("node2")) {
                figures.put(
                        HistoryMetric.FREE_BYTES,
                        20 * GIB + Duration.between(time, NOW).toHours() * GIB / 24);
            }
        };

        assertThat(due()).containsExactly(Chore.CAPACITY);
        assertThat(cluster.item(Chore.CAPACITY).reasons().get(0))
                .startsWith("the disk of node2 will be full around 2026-04-");
    }

    @Test
    void shouldPointOutGuessingAndNewAdministrators() {
        cluster.requests.add(new AuditLogRequest(daysAgo(40), "ada", "10.0.0.1", "POST /admin/snapshot", true, 0));
        cluster.requests.add(new AuditLogRequest(daysAgo(4), "ada", "10.0.0.1", "POST /admin/snapshot", true, 0));
        cluster.requests.add(new AuditLogRequest(daysAgo(3), "eve", "10.0.0.9", "POST /admin/tokens", true, 0));
        assertThat(cluster.item(Chore.AUDIT).reasons()).containsExactly("new identities in this period: eve");
        assertThat(due()).isEmpty();

        cluster.requests.add(new AuditLogRequest(daysAgo(3), "anonymous", "10.0.0.9", "GET /keys", false, 700));
        assertThat(due()).containsExactly(Chore.AUDIT);
    }

    @Test
    void shouldLeaveOutThePrefixesThatARefusalNames() {
        String refusal = "this request needs the role monitor, but the token's role is write planted/";
        cluster.findings.add(new ClusterFinding(FindingSeverity.FAILURE, "node1", new Problem("REFUSED", refusal)));

        assertThat(cluster.item(Chore.ALERTS).reasons()).containsExactly("node1: this request needs the role monitor");
    }

    @Test
    void shouldNotNagAboutWhatWasChosen() {
        cluster.protection = Protection.OPEN;
        cluster.tokens = Seen.of(List.of(
                MadeUp.token("for-a-week", 2, 5),
                new TokenUsageSummary("backup-main", daysAgo(500), Optional.empty(), true, false, true)));

        assertThat(due()).isEmpty();
        assertThat(verdict(Chore.SECURITY)).isEqualTo(ChecklistVerdict.NOTE);
    }
}
