package io.raftkv.ctl.feature.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.history.LostHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The timeline names the causes that the nodes recorded, even after those nodes have left the cluster. */
final class RecordedCausesTest {
    private final TimelineFixture cluster = new TimelineFixture();

    private void recordFailingBackup(String time, String leader, String code) {
        cluster.event(
                time,
                leader,
                code,
                "problem",
                HistoryEvent.BACKUP_BEHIND,
                "repository",
                "main",
                "failing",
                "true",
                "lag_ms",
                "0");
    }

    @Test
    void shouldNameTheCauseOfAnErasedRevisionHistory() {
        cluster.event("01:00", "node1", HistoryEvent.REVISIONS_ERASED, "cause", "LOW_DISK", "member", "node3")
                .event("02:00", "node1", HistoryEvent.REVISIONS_ERASED, "cause", "FUTURE_CAUSE");

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00 the revision history was erased on all nodes: node3 was low on disk space",
                        "02:00 the revision history was erased on all nodes: FUTURE_CAUSE");
    }

    @Test
    void shouldShowAPlannedRemovalAsOneLine() {
        cluster.command("01:00", "01:00:20", "a1", 0, "remove node3 --wipe")
                .event("01:00:02", "node1", HistoryEvent.MEMBER_REMOVED, "member", "node3")
                .event("01:00:03", "node3", HistoryEvent.NO_LEADER, "silent", "node1,node2,")
                .event("01:00:09", "node3", HistoryEvent.FENCED, "problem", "REMOVED")
                .event("01:00:10", "node3", HistoryEvent.STOPPED)
                .formerMember("node3");

        assertThat(cluster.reported())
                .containsExactly("01:00-01:00:20 eva@ops1: remove node3 --wipe (operation a1); stopped node3");
    }

    @Test
    void shouldNameTheStalledDiskOfANodeThatWasThenRemoved() {
        cluster.event("01:00", "node1", HistoryEvent.MEMBER_SILENT, "member", "node3")
                .event("01:00:04", "node3", HistoryEvent.PROBLEM_BEGAN, "problem", "DISK_STALLED")
                .event("01:05", "node1", HistoryEvent.MEMBER_REMOVED, "member", "node3")
                .formerMember("node3");

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00:04-01:05 node3 had a stalled disk; no recovery was recorded before the node left the cluster");
    }

    @Test
    void shouldShowAnExpiredCertificateAndTheFailedStart() {
        cluster.event("01:00", "node3", HistoryEvent.PROBLEM_BEGAN, "problem", "CERTIFICATE_EXPIRED")
                .event("02:00", "node3", HistoryEvent.STOPPED)
                .event("02:00:02", "node3", HistoryEvent.NOT_STARTED, "reason", "the certificate expired")
                .event("02:10", "node3", HistoryEvent.STARTED);

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00-02:00 node3 had an expired certificate; no recovery was recorded before the agent exited",
                        "02:00-02:10 node3 was stopped; node3 could not start: the certificate expired; it started again");
    }

    @Test
    void shouldShowEachBackupOutageOnceAcrossLeaders() {
        recordFailingBackup("01:00", "node1", HistoryEvent.PROBLEM_BEGAN);
        recordFailingBackup("01:04", "node1", HistoryEvent.PROBLEM_ENDED);
        recordFailingBackup("02:00", "node1", HistoryEvent.PROBLEM_BEGAN);
        cluster.event("02:02", "node2", HistoryEvent.LEADER_WON);
        recordFailingBackup("02:02:01", "node2", HistoryEvent.PROBLEM_BEGAN);
        recordFailingBackup("02:02:02", "node1", HistoryEvent.PROBLEM_ENDED);
        recordFailingBackup("02:06", "node2", HistoryEvent.PROBLEM_ENDED);

        assertThat(cluster.reported())
                .filteredOn(line -> line.contains("backup"))
                .containsExactly(
                        "01:00-01:04 continuous backup to main was failing",
                        "02:00-02:06 continuous backup to main was failing");
    }

    @Test
    void shouldDistinguishAFormerMembersCrashFromItsPlannedRestarts() {
        for (int hour = 1; hour <= 5; hour++) {
            String start = "0" + hour + ":00";
            cluster.event(
                            start + ":02",
                            "node3",
                            hour == 5 ? HistoryEvent.VANISHED : HistoryEvent.STOPPED,
                            "operation",
                            "Restart")
                    .event(start + ":03", "node1", HistoryEvent.MEMBER_SILENT, "member", "node3")
                    .event(start + ":10", "node3", HistoryEvent.STARTED);
            if (hour < 5) {
                cluster.request(
                                start + ":01",
                                "bob",
                                "r" + hour,
                                AdminAction.ACQUIRE_LEASE,
                                200,
                                "operation",
                                "Restart")
                        .request(start + ":12", "bob", "r" + hour, AdminAction.RELEASE_LEASE, 200);
            }
        }
        cluster.formerMember("node3");

        assertThat(cluster.reported())
                .hasSize(5)
                .filteredOn(line -> !line.endsWith("; restarted node3"))
                .containsExactly("05:00:03-05:00:10 node3 died (killed or crashed); it started again");
    }

    @Test
    void shouldAttributeAStopToTheRecordedOperationAndNotToAConcurrentCommand() {
        cluster.command("01:00", "01:10", "a1", 0, "restore run --data-dir copy")
                .event("01:02", "node3", HistoryEvent.STOPPED, "operation", "node stop node3")
                .event("01:05", "node3", HistoryEvent.STARTED);

        assertThat(cluster.reported())
                .endsWith("01:02-01:05 node3 was stopped during 'node stop node3'; it started again");
    }

    @Test
    void shouldNotAttributeTheStopOfARemovedNodeToALaterCommand() {
        cluster.event("01:00", "node1", HistoryEvent.MEMBER_REMOVED, "member", "node3")
                .command("02:00", "02:01", "a1", 0, "join node4")
                .event("02:00:05", "node3", HistoryEvent.STOPPED);

        assertThat(cluster.reported()).endsWith("02:00:05 node3 was stopped; it had already been removed");
    }

    @Test
    void shouldReportNoMissingRecordsAfterARestoreIsRolledBack() {
        cluster.event("01:00", "node1", HistoryEvent.STARTED, "epoch", "9")
                .event(
                        "01:00:01",
                        "node1",
                        HistoryEvent.RESTORED,
                        "new_epoch",
                        "9",
                        "state_ms",
                        "1",
                        "members",
                        "node1,node2,")
                .event("01:05", "node1", HistoryEvent.STARTED, "epoch", "1");

        assertThat(String.join("\n", cluster.reported()))
                .containsSubsequence("node1 later returned to its earlier data", "in the earlier epoch 1");
        assertThat(LostHistory.of(cluster.sources().allHistories(), TimelineFixture.at("00:00")))
                .isEmpty();
    }

    @Test
    void shouldNotExpectContactWithARemovedNode() {
        cluster.event("01:00", "node2", HistoryEvent.MEMBER_REMOVED, "member", "node3")
                .formerMember("node3")
                .event("02:00", "node2", HistoryEvent.NO_LEADER, "silent", "node1,node3,");

        assertThat(cluster.reported()).containsExactly("02:00- node2 had no leader and no contact with node1");
    }

    @Test
    void shouldKeepTheNoteOnALostAuditLogAfterTheHostRejoins() {
        cluster.event("01:00", "node1", HistoryEvent.MEMBER_REMOVED, "member", "node3")
                .event("02:00", "node3", HistoryEvent.STARTED);

        assertThat(LostHistory.of(cluster.sources().allHistories(), TimelineFixture.at("00:00")))
                .extracting(LostHistory::node)
                .containsExactly("node3");
    }

    @Test
    void shouldAttributeAnOccasionalBurstOfOverwritesButNotRegularBursts() {
        cluster.ordinaryLoad();
        recordOverwrites("01:00");
        assertThat(cluster.reported()).containsExactly("01:00 anonymous at 192.0.2.7 overwrote 50 values in 1 request");

        List.of("02:00", "03:00", "04:00").forEach(this::recordOverwrites);
        assertThat(cluster.reported()).isEmpty();
    }

    private void recordOverwrites(String time) {
        String instant = TimelineFixture.at(time).toString();
        cluster.request(
                time,
                null,
                null,
                "POST /batch",
                200,
                "first",
                instant,
                "last",
                instant,
                "requests",
                "1",
                "overwrites",
                "50");
    }
}
