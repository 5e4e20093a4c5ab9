package io.raftkv.ctl.feature.timeline;

import static io.raftkv.ctl.feature.timeline.TimelineFixture.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.ctl.base.output.TimeRange;
import io.raftkv.ctl.service.history.ClusterEventLog;
import io.raftkv.ctl.service.history.FiredAlert;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks the timeline of a simulated three-node cluster. node1 leads at first, and the local user is eva@ops1. */
final class TimelineBuilderTest {
    private final TimelineFixture timelineFixture = new TimelineFixture();

    private static String plus(String time, long seconds) {
        return LocalTime.parse(time).plusSeconds(seconds).toString();
    }

    private void recordLeaderCrash() {
        timelineFixture
                .event("02:13:20", "node1", HistoryEvent.VANISHED)
                .event("02:14:02", "node2", HistoryEvent.LEADER_WON, "term", "5")
                .event("02:14:07", "node2", HistoryEvent.MEMBER_SILENT, "member", "node1")
                .event("02:40:00", "node2", HistoryEvent.MEMBER_BACK, "member", "node1")
                .event("02:40:01", "node1", HistoryEvent.STARTED, "version", "1.2.0");
    }

    /** Records another administrator's upgrade, which appears only in the nodes' records. node3 leads until then. */
    private void recordUpgrade() {
        timelineFixture.request(
                "05:00:00",
                "bob@ops2",
                "9f2c",
                "POST /admin/lease",
                200,
                "operation",
                "Upgrade to 1.2.1 (operation 9f2c)");
        for (int i = 1; i <= 3; i++) {
            String start = "05:0" + i;
            timelineFixture
                    .request(start, "bob@ops2", "9f2c", "POST /admin/drain", 200)
                    .event(plus(start, 5), "node" + i, HistoryEvent.STOPPED)
                    .event(
                            plus(start, 10),
                            i == 3 ? "node1" : "node3",
                            HistoryEvent.MEMBER_SILENT,
                            "member",
                            "node" + i)
                    .event(plus(start, 15), i == 3 ? "node1" : "node3", HistoryEvent.MEMBER_BACK, "member", "node" + i)
                    .event(plus(start, 16), "node" + i, HistoryEvent.STARTED, "version", "1.2.1");
        }
        timelineFixture
                .request("05:02:58", "bob@ops2", "9f2c", "POST /cluster/transfer", 200)
                .event("05:02:57", "node3", HistoryEvent.LEADER_LOST)
                .event("05:02:58", "node1", HistoryEvent.LEADER_WON)
                .request("05:04:00", "bob@ops2", "9f2c", "DELETE /admin/lease", 200);
    }

    @Test
    void shouldSummarizeIncidentsInFewLines() {
        timelineFixture.ordinaryLoad();
        recordLeaderCrash();
        timelineFixture
                .count("02:14", "02:15", "node2", HistoryMetric.REFUSALS, 140)
                .count("02:14", "02:15", "node3", HistoryMetric.ERRORS, 3);
        timelineFixture.alerts.add(new FiredAlert("ServiceDown", "critical", "node1", at("02:16"), at("02:41")));
        timelineFixture
                .event(
                        "03:10",
                        "node2",
                        HistoryEvent.DISK_SPACE_LOW,
                        "free_bytes",
                        "1048576",
                        "reserve_bytes",
                        "1073741824")
                .event("03:10:03", "node2", HistoryEvent.LEADER_LOST)
                .event("03:10:05", "node3", HistoryEvent.LEADER_WON, "term", "6")
                .event("03:55", "node2", HistoryEvent.DISK_SPACE_RECOVERED);
        recordUpgrade();
        timelineFixture
                .count("06:30", "06:32", "node1", HistoryMetric.DELETES, 100)
                .count("06:30", "06:31", "node1", HistoryMetric.KEYS, 4900)
                .count("06:31", "12:00", "node1", HistoryMetric.KEYS, 4800);
        for (int hour = 0; hour < 12; hour++) {
            timelineFixture
                    .request(plus("00:30", hour * 3600L), null, null, "GET /admin/backup", 200)
                    .count(plus("00:45", hour * 3600L), plus("00:46", hour * 3600L), "node3", HistoryMetric.ERRORS, 1);
        }

        assertThat(timelineFixture.reported())
                .containsExactly(
                        "00:29:59-11:30 anonymous at 192.0.2.7: backup, 12 times",
                        "00:45-11:46 clients: 12 requests failed, spread over 12 minutes",
                        "02:14:02-02:40:01 node1 died (killed or crashed); it started again",
                        "02:14:02 node2 became leader, replacing node1 (term 5)",
                        "02:14-02:15 clients: 140 requests rejected, 3 failed (2% of the counted requests)",
                        "02:16-02:41 alert ServiceDown for node1",
                        "03:10-03:55 node2 ran out of disk space: 1.0MiB free, below the reserve of 1.0GiB; disk space later recovered",
                        "03:10:05 node3 became leader, replacing node2 (term 6), after 2.0s without a leader",
                        "04:59:59-05:04 bob@ops2: Upgrade to 1.2.1 (operation 9f2c), outcome unknown; restarted node1, node2, node3 with version 1.2.1 (was 1.2.0); node1 became leader",
                        "06:30-06:32 208 keys deleted (usually 4 per minute); the audit logs do not identify the client; the key count went from 5,000 to 4,800");
        assertThat(TimelineBuilder.ungrouped(timelineFixture.sources(), TimelineFixture.TIME_RANGE))
                .hasSizeGreaterThan(50);
    }

    @Test
    void shouldReportNothingUnderNormalLoad() {
        assertThat(timelineFixture
                        .ordinaryLoad()
                        .count("00:00", "12:00", "node1", HistoryMetric.DELETES, 900)
                        .reported())
                .isEmpty();
    }

    @Test
    void shouldReportCrashSeparatelyFromConcurrentOperation() {
        timelineFixture.command("02:10", "02:45", "9f2c", 12, "node restart --all --yes");
        recordLeaderCrash();

        assertThat(timelineFixture.reported())
                .containsExactly(
                        "02:10-02:45 eva@ops1: node restart --all (operation 9f2c), failed with exit code 12",
                        "02:14:02-02:40:01 node1 died (killed or crashed); it started again",
                        "02:14:02 node2 became leader, replacing node1 (term 5)");
    }

    @Test
    void shouldMergeCommandWithItsRequests() {
        timelineFixture
                .command("01:00", "01:00:02", null, 0, "leader transfer")
                .request("01:00:01", "eva@ops1", null, "POST /admin/lease", 200)
                .request("01:00:01", "eva@ops1", null, "POST /cluster/transfer", 200)
                .event("01:00:01", "node1", HistoryEvent.LEADER_LOST)
                .event("01:00:01", "node2", HistoryEvent.LEADER_WON);

        assertThat(timelineFixture.reported())
                .containsExactly("01:00-01:00:02 eva@ops1: leader transfer; node2 became leader");
    }

    @Test
    void shouldOrderEventsByCorrectedClocks() {
        timelineFixture.clockAhead.put("node2", Duration.ofMinutes(-7));
        timelineFixture
                .event("00:01", "node1", HistoryEvent.SNAPSHOT_FAILED)
                .event("00:02", "node2", HistoryEvent.FILES_GONE);

        assertThat(timelineFixture.reported())
                .containsExactly(
                        "00:01 node1 could not take a snapshot", "00:02 node2 lost files from its data directory");
        assertThat(new TimelineFormatter(
                                "prod",
                                TimelineFixture.TIME_RANGE,
                                ZoneOffset.UTC,
                                timelineFixture.sources(),
                                List.of())
                        .notes())
                .containsExactly("node2: clock is 7m behind the local clock; timestamps have been adjusted");
    }

    @Test
    void shouldReportOngoingOutageThatBeganBeforeTimeRange() {
        timelineFixture.down.add("node3");
        timelineFixture
                .count("00:00", "01:00", "node3", HistoryMetric.SECONDS, 60)
                .event("01:00:20", "node1", HistoryEvent.MEMBER_SILENT, "member", "node3");

        assertThat(TimelineFixture.lines(
                        TimelineBuilder.grouped(timelineFixture.sources(), new TimeRange(at("02:00"), at("03:00")))))
                .containsExactly("01:00:20- node3 stopped responding; it has not recovered");
    }

    @Test
    void shouldEndOutageThatNextLeaderDoesNotObserve() {
        timelineFixture
                .event("01:00", "node1", HistoryEvent.MEMBER_SILENT, "member", "node3")
                .event("01:00:05", "node1", HistoryEvent.LEADER_LOST)
                .event("01:10", "node2", HistoryEvent.LEADER_WON);

        assertThat(timelineFixture.reported())
                .containsExactly(
                        "01:00-01:10 node3 stopped responding to the leader; it responded again",
                        "01:00:05-01:10 the cluster had no leader after node1 lost leadership",
                        "01:10 node2 became leader, replacing node1");
    }

    @Test
    void shouldNotReportRemovedMemberAsOngoingOutage() {
        timelineFixture
                .event("01:00", "node1", HistoryEvent.MEMBER_SILENT, "member", "node4")
                .event("03:00", "node2", HistoryEvent.LEADER_WON);

        assertThat(timelineFixture.reported())
                .startsWith("01:00 node4 stopped responding to the leader; no recovery was recorded");
    }

    @Test
    void shouldCollapseCrashLoopAndRepeatedDenials() {
        for (int i = 0; i < 100; i++) {
            timelineFixture
                    .event(plus("01:00", i * 20L), "node3", HistoryEvent.FAILED, "reason", "out of memory")
                    .event(plus("01:00:10", i * 20L), "node3", HistoryEvent.STARTED, "version", "1.2.0")
                    .request(plus("03:00", i * 60L), null, null, "GET /keys", 401);
        }

        assertThat(timelineFixture.reported())
                .containsExactly(
                        "01:00-01:33:10 node3 failed, 100 times; most recent: node3 failed: out of memory; it started again",
                        "03:00-04:39 anonymous at 192.0.2.7 was denied access (UNAUTHENTICATED), 100 times");
    }

    @Test
    void shouldNotLoseALargeDeletionAmongRegularOnes() {
        timelineFixture.ordinaryLoad();
        for (int i = 0; i < 70; i++) {
            timelineFixture.count(
                    plus("00:00", i * 600L),
                    plus("00:01", i * 600L),
                    "node1",
                    HistoryMetric.DELETES,
                    i == 30 ? 49_996 : 496);
        }

        assertThat(timelineFixture.reported())
                .hasSizeLessThan(5)
                .anyMatch(line -> line.startsWith("05:00-05:01 50,000 keys deleted"));
    }

    @Test
    void shouldReportKeysRemovedWithoutDeleteRequest() {
        timelineFixture.ordinaryLoad().count("04:00", "12:00", "node1", HistoryMetric.KEYS, 1000);

        assertThat(timelineFixture.reported())
                .singleElement()
                .asString()
                .startsWith("04:00-04:01 4,000 keys removed without a delete request");
    }

    @Test
    void shouldUseHourlySamplesWhenMinuteSamplesHaveExpired() {
        TimelineSources then = timelineFixture
                .ordinaryLoad()
                .count("02:14", "02:30", "node2", HistoryMetric.REFUSALS, 1000)
                .sources();
        TimelineSources later = new TimelineSources(
                then.now().plus(Duration.ofDays(20)),
                then.hours(),
                List.of(),
                ClusterEventLog.EMPTY,
                Set.of(),
                List.of(),
                List.of(),
                List.of(),
                Set.of(),
                List.of(),
                List.of(),
                List.of());

        assertThat(TimelineFixture.lines(TimelineBuilder.grouped(later, TimelineFixture.TIME_RANGE)))
                .containsExactly("02:00-03:00 clients: 16,000 requests rejected (4% of the counted requests)");
    }

    @Test
    void shouldNameTheCommandsBehindAnotherAdministratorsRequests() {
        timelineFixture
                .request("03:00", "bob@ops2", null, "PUT /admin/consul", 200)
                .request("04:00", "bob@ops2", null, "PUT /admin/revisions", 200)
                .request("05:00", "bob@ops2", null, "POST /admin/compact", 200);

        assertThat(String.join("\n", timelineFixture.reported()))
                .containsSubsequence(": consul enable", ": revisions enable", ": compact");
    }

    @Test
    void shouldNotDescribeTheContentsOfAnUnreadAuditLog() {
        timelineFixture
                .ordinaryLoad()
                .count("06:30", "06:31", "node1", HistoryMetric.DELETES, 2000)
                .count("06:30", "12:00", "node1", HistoryMetric.KEYS, 3000);
        timelineFixture.unreadAuditLogs.add("node1");

        assertThat(timelineFixture.reported())
                .singleElement()
                .asString()
                .contains("the client is unknown, because the audit log of node1 could not be read");
    }

    @Test
    void shouldNotCallASingleRejectedRequestAnOutage() {
        timelineFixture.count("02:14", "02:15", "node2", HistoryMetric.REFUSALS, 1);

        assertThat(timelineFixture.reported()).containsExactly("02:14-02:15 clients: 1 request rejected");
    }
}
