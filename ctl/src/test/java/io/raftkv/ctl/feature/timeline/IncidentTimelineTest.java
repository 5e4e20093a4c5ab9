package io.raftkv.ctl.feature.timeline;

import static io.raftkv.ctl.feature.timeline.TimelineFixture.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.api.history.HistoryMetric;
import io.raftkv.ctl.service.audit.AuditRow;
import io.raftkv.ctl.service.history.LostHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the timeline of incidents in a simulated cluster. node1 leads at first, and the local user is eva@ops1. */
final class IncidentTimelineTest {
    private final TimelineFixture cluster = new TimelineFixture();

    private void recordQuorumRecovery(String time) {
        cluster.event(time + ":01", "node1", HistoryEvent.STOPPED)
                .event(
                        time + ":05",
                        "node1",
                        HistoryEvent.STARTED,
                        "epoch",
                        "" + at(time + ":03").getEpochSecond())
                .event(time + ":06", "node1", HistoryEvent.LEADER_WON)
                .command(time, time + ":09", "9f2c", 0, "recover quorum");
    }

    @Test
    void shouldListAnAttributedDeletionOnceAndBeforeItsRepair() {
        cluster.ordinaryLoad()
                .count("06:30", "06:31", "node1", HistoryMetric.DELETES, 200)
                .requestSummary("06:30:07", "06:30:08", "POST /batch", 3, 150)
                .requestSummary("06:30:08", "06:30:09", "POST /batch", 1, 50)
                .requestSummary("06:00", "07:00", "POST /batch", 240, 240)
                .command("06:30:30", "06:30:40", null, 0, "restore keys")
                .request("06:30:20", "eva@ops1", AuditRow.KEY_HISTORY_OPERATION, AdminAction.BACKUP, 200)
                .request("06:30:32", "eva@ops1", null, AdminAction.BACKUP, 200);

        assertThat(cluster.reported())
                .containsExactly(
                        "06:30:07-06:30:09 anonymous at 192.0.2.7 deleted 200 keys in 4 requests",
                        "06:30:19-06:30:20 eva@ops1: kv history (data export)",
                        "06:30:30-06:30:40 eva@ops1: restore keys");
    }

    @Test
    void shouldKeepDeletionsThatTheAuditLogsDoNotExplain() {
        cluster.count("06:30", "06:31", "node1", HistoryMetric.DELETES, 200)
                .requestSummary("06:30:07", "06:30:08", "POST /batch", 1, 20);

        assertThat(cluster.reported()).first().asString().contains("200 keys deleted", "the client for 20 of them");
    }

    @Test
    void shouldShowQuorumLossWithoutInventingALeaderlessPeriodForLostHistory() {
        cluster.withoutHistory("node2")
                .withoutHistory("node3")
                .event("01:00", "node1", HistoryEvent.LEADER_LOST)
                .event("02:00:10", "node1", HistoryEvent.NO_LEADER, "silent", "node2,node3,trunc")
                .count("02:00", "02:01", "node1", HistoryMetric.REFUSALS, 20);
        recordQuorumRecovery("02:05");

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00 node1 lost leadership",
                        "02:00:10-02:05:05 the cluster lost quorum (node2, node3 went down or became unreachable); node1 resumed service in a new epoch",
                        "02:00-02:01 clients: 20 requests rejected (100% of the counted requests)",
                        "02:05-02:05:09 eva@ops1: recover quorum (operation 9f2c); restarted node1; node1 became leader");
        assertThat(LostHistory.of(cluster.sources().hours(), at("00:00")))
                .extracting(LostHistory::node)
                .containsExactly("node2", "node3");
        assertThat(LostHistory.of(cluster.sources().hours(), at("03:00"))).isEmpty();
    }

    @Test
    void shouldShowASecondRecoveryShortlyAfterAQuorumLoss() {
        cluster.event("02:00:10", "node1", HistoryEvent.NO_LEADER, "silent", "node2,node3,");
        for (String time : List.of("02:05", "02:08")) {
            recordQuorumRecovery(time);
            cluster.event(
                    time + ":07",
                    "node1",
                    HistoryEvent.QUORUM_RECOVERED,
                    "new_epoch",
                    "" + at(time + ":03").getEpochSecond(),
                    "state_ms",
                    "" + at(time).toEpochMilli(),
                    "members",
                    "node1,node2,node3,");
        }

        assertThat(String.join("\n", cluster.reported()))
                .contains("02:00:10-02:05:05 the cluster lost quorum", "02:08:07 the cluster's quorum was recovered")
                .containsOnlyOnce("quorum was recovered");
    }

    @Test
    void shouldShowEachSyncThatDeletedKeysWithoutItsLocalAuditLog() {
        cluster.ordinaryLoad();
        for (int minute = 1; minute <= 5; minute++) {
            String time = at("01:0" + minute).toString();
            cluster.request(
                    "01:0" + minute,
                    "ci@runner",
                    "kv-sync",
                    "POST /batch",
                    200,
                    "first",
                    time,
                    "last",
                    time,
                    "requests",
                    "1",
                    "deleted_keys",
                    "" + minute);
        }

        assertThat(cluster.reported())
                .hasSize(5)
                .endsWith("01:05 anonymous at 192.0.2.7 deleted 5 keys with kv import --prune in 1 request");
    }

    @Test
    void shouldMergeOnlyIdenticalChanges() {
        for (int minute = 1; minute <= 6; minute++) {
            String time = "01:0" + minute;
            cluster.command(time, time, null, 0, "cluster placement --spare " + (minute == 3 ? "node5" : "node4"));
        }

        assertThat(cluster.reported())
                .containsExactly(
                        "01:01-01:06 eva@ops1: cluster placement --spare node4, 5 times",
                        "01:03 eva@ops1: cluster placement --spare node5");
    }

    @Test
    void shouldNameAStrayCopyAndNotMistakeItForTheRecovery() {
        String epoch = "" + at("02:02").getEpochSecond();
        cluster.event("02:00", "node1", HistoryEvent.NO_LEADER, "silent", "node2,node3,")
                .event(
                        "02:03",
                        "node1",
                        HistoryEvent.FENCED,
                        "problem",
                        "SUPERSEDED",
                        "witness",
                        "node3",
                        "epoch",
                        epoch);
        recordQuorumRecovery("02:05");

        assertThat(cluster.reported())
                .contains(
                        "02:00-02:03 node1 had no leader and no contact with node2, node3",
                        "02:03 node1 was fenced: SUPERSEDED because a restore, a recovery or a stray copy served epoch "
                                + epoch + " at the address of node3")
                .noneMatch(line -> line.contains("resumed service"));
    }

    @Test
    void shouldNotCallAPlannedShutdownAQuorumLoss() {
        cluster.event("02:00", "node2", HistoryEvent.STOPPED)
                .event("02:00", "node3", HistoryEvent.STOPPED)
                .event("02:00:02", "node1", HistoryEvent.NO_LEADER, "silent", "node2,node3,");
        recordQuorumRecovery("02:01");

        assertThat(cluster.reported()).noneMatch(line -> line.contains("lost quorum"));
    }

    @Test
    void shouldNotBlameTheMembersThatAnIsolatedLeaderMissed() {
        cluster.event("00:30", "node1", HistoryEvent.LEADER_WON)
                .event("01:00", "node1", HistoryEvent.MEMBER_SILENT, "member", "node2")
                .event("01:00", "node1", HistoryEvent.MEMBER_SILENT, "member", "node3")
                .event("01:00:10", "node1", HistoryEvent.LEADER_LOST)
                .event("01:00:12", "node2", HistoryEvent.LEADER_WON)
                .event("01:00:12", "node2", HistoryEvent.MEMBER_SILENT, "member", "node1")
                .event("01:02", "node2", HistoryEvent.MEMBER_BACK, "member", "node1");

        assertThat(cluster.reported())
                .filteredOn(line -> line.contains("stopped responding"))
                .singleElement()
                .asString()
                .contains("node1 stopped responding");
    }

    @Test
    void shouldShowThatTheWholeClusterHadNoLeaderAfterItsLeaderCrashed() {
        cluster.event("00:30", "node1", HistoryEvent.LEADER_WON).event("01:00", "node1", HistoryEvent.VANISHED);
        for (String node : List.of("node2", "node3")) {
            cluster.event("01:00:05", node, HistoryEvent.NO_LEADER, "silent", "node1,")
                    .event("01:01:25", node, HistoryEvent.LEADER_FOUND);
        }
        cluster.event("01:01:25", "node2", HistoryEvent.LEADER_WON);

        assertThat(cluster.reported()).containsOnlyOnce("01:00:05-01:01:25 the cluster had no leader");
    }

    @Test
    void shouldShowWhenADiskWasSlow() {
        cluster.event("01:00:07", "node1", HistoryEvent.FSYNC_SLOW, "threshold_ms", "100")
                .event("01:03:07", "node1", HistoryEvent.FSYNC_NORMAL);

        assertThat(cluster.reported())
                .containsExactly("01:00:07-01:03:07 node1 had a slow disk: most WAL fsyncs took over 100 ms");
    }

    @Test
    void shouldNotCallAFirstStartAnOutage() {
        cluster.withoutHistory("node2")
                .withoutHistory("node3")
                .event("01:00", "node1", HistoryEvent.MEMBER_SILENT, "member", "node2", "reached", "false")
                .event("01:00:06", "node2", HistoryEvent.STARTED)
                .event("02:00", "node3", HistoryEvent.STARTED)
                .event("02:00:01", "node1", HistoryEvent.MEMBER_SILENT, "member", "node3", "reached", "false")
                .event("02:00:08", "node1", HistoryEvent.MEMBER_BACK, "member", "node3");

        assertThat(cluster.reported()).containsExactly("01:00:06 node2 started", "02:00 node3 started");
    }

    @Test
    void shouldNotCallAFencedNodeStoppedWhileItRan() {
        cluster.event("01:00", "node3", HistoryEvent.FENCED)
                .event("01:00:01", "node1", HistoryEvent.MEMBER_SILENT, "member", "node3")
                .event("01:01", "node3", HistoryEvent.STOPPED)
                .event("01:02", "node3", HistoryEvent.STARTED);

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00 node3 was fenced",
                        "01:00:01-01:01 node3 stopped responding to the leader while it was running",
                        "01:01-01:02 node3 was stopped; it started again");
    }

    @Test
    void shouldShowOneLineForAllRoundsOfThisUsersRotation() {
        cluster.command("01:00", "01:02", "a2", 3, "access rotate");
        for (int round = 1; round <= 2; round++) {
            cluster.request("01:00:" + round + "1", "eva@ops1", "a" + round, AdminAction.ACQUIRE_LEASE, 200)
                    .request(
                            "02:00:" + round + "1",
                            "bob@ops2",
                            "b" + round,
                            AdminAction.ACQUIRE_LEASE,
                            200,
                            "operation",
                            "Rotate the JWT secret of prod: round " + round);
        }

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00-01:02 eva@ops1: access rotate (operations a1, a2), paused until clients are updated",
                        "02:00:10-02:00:11 bob@ops2: Rotate the JWT secret of prod: round 1 (operation b1), outcome unknown",
                        "02:00:20-02:00:21 bob@ops2: Rotate the JWT secret of prod: round 2 (operation b2), outcome unknown");
    }

    @Test
    void shouldShowOneLineForAContinuousBackup() {
        for (String action : List.of(AdminAction.BACKUP, AuditRow.BACKUP_POSITION)) {
            cluster.request("01:00:01", null, null, action, 200)
                    .requestSummary("01:00:10", "02:00", action, 360, 0)
                    .requestSummary("02:00:10", "03:00", action, 360, 0);
        }

        assertThat(cluster.reported()).containsExactly("01:00-03:00 anonymous at 192.0.2.7: backup, 721 times");
    }

    @Test
    void shouldNameTheMembersThatALeaderLostBeforeListingTheFailedRequests() {
        cluster.event("01:00:05", "node3", HistoryEvent.FILES_GONE)
                .event("01:00:40", "node1", HistoryEvent.LEADER_LOST)
                .event("01:00:41", "node1", HistoryEvent.NO_LEADER, "silent", "node2,node3,")
                .count("01:00", "01:01", "node1", HistoryMetric.REFUSALS, 20);

        assertThat(cluster.reported())
                .endsWith(
                        "01:00:41- node1 had no leader and no contact with node2, node3",
                        "01:00-01:01 clients: 20 requests rejected (100% of the counted requests)");
    }
}
