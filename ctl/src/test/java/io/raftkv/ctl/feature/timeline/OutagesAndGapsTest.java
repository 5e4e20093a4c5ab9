package io.raftkv.ctl.feature.timeline;

import static io.raftkv.ctl.feature.timeline.TimelineFixture.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryEvent;
import io.raftkv.ctl.service.repository.catalog.RecoveryRange;
import io.raftkv.ctl.service.repository.catalog.RecoveryWindow;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each outage and backup gap has its own line, with its real length and its cause. */
final class OutagesAndGapsTest {
    private final TimelineFixture cluster = new TimelineFixture();

    private void recordBackupLag(String time, String code, int lagSeconds) {
        cluster.event(
                time, "node1", code, "problem", "BACKUP_BEHIND", "repository", "main", "lag_ms", lagSeconds + "000");
    }

    private void recordRestore(String time, String stateTime, String epoch, boolean wasRunning) {
        cluster.event(time, "node1", HistoryEvent.STARTED, "epoch", epoch, "member_key", "prod")
                .event(
                        time + ":01",
                        "node1",
                        HistoryEvent.RESTORED,
                        "new_epoch",
                        epoch,
                        "state_ms",
                        "" + at(stateTime).toEpochMilli(),
                        "events_preserved",
                        "" + wasRunning,
                        "members",
                        "node1,node2,node3,");
    }

    private void recordStartWithoutData(String time) {
        cluster.event(time, "node1", HistoryEvent.STARTED, "epoch", "1", "member_key", "stray")
                .event(time + ":30", "node1", HistoryEvent.STOPPED);
    }

    private static RecoveryRange range(int epoch, String from, String to, String gapBefore) {
        return new RecoveryRange(epoch, at(from).toEpochMilli(), at(to).toEpochMilli(), 0, gapBefore, null);
    }

    @Test
    void shouldDateAStalledBackupFromTheFirstChangeThatWasNotUploaded() {
        recordBackupLag("01:01:29", HistoryEvent.PROBLEM_BEGAN, 89);
        recordBackupLag("01:01:39", HistoryEvent.PROBLEM_ENDED, 89);

        assertThat(cluster.reported()).containsExactly("01:00-01:01:39 continuous backup to main was behind");
    }

    @Test
    void shouldSayThatAnOlderAgentRecordedAStalledBackupLate() {
        cluster.event("01:00", "node1", HistoryEvent.PROBLEM_BEGAN, "problem", "BACKUP_BEHIND");

        assertThat(cluster.reported()).singleElement().asString().contains("uploads had stopped before this time");
    }

    @Test
    void shouldNotDateAStalledBackupFromBeforeARestore() {
        recordRestore("03:00", "01:00", "9", true);
        recordBackupLag("03:00:02", HistoryEvent.PROBLEM_BEGAN, 7202);
        recordBackupLag("03:00:20", HistoryEvent.PROBLEM_ENDED, 7202);

        assertThat(cluster.reported()).contains("03:00:01-03:00:20 continuous backup to main was behind");
    }

    @Test
    void shouldShowWhyABackupFailed() {
        recordBackupLag("01:01:30", HistoryEvent.PROBLEM_BEGAN, 90);
        cluster.event(
                "01:02",
                "node1",
                HistoryEvent.PROBLEM_BEGAN,
                "problem",
                "BACKUP_BEHIND",
                "repository",
                "main",
                "lag_ms",
                "120000",
                "failing",
                "true",
                "error",
                "No space left on device");
        recordBackupLag("01:05", HistoryEvent.PROBLEM_ENDED, 120);

        assertThat(cluster.reported())
                .containsExactly("01:00-01:05 continuous backup to main was failing: No space left on device");
    }

    @Test
    void shouldShowEachUnplannedGapInsteadOfTheRefusedRequests() {
        cluster.request("02:09", null, null, AdminAction.BACKUP, 409)
                .request("03:09", null, null, AdminAction.BACKUP, 409);
        assertThat(cluster.reported())
                .hasSize(2)
                .allMatch(line -> line.contains("whether the recovery window has a gap"));

        cluster.backupGaps.addAll(BackupGap.of(
                "main",
                new RecoveryWindow(
                        "prod",
                        List.of(
                                range(1, "00:10", "00:10", null),
                                range(1, "01:00", "02:00", RecoveryWindow.NO_INCREMENTALS),
                                range(1, "02:10", "03:00", "no log"),
                                range(1, "03:10", "04:00", "no log"),
                                range(2, "05:00", "06:00", "restored")))));

        assertThat(cluster.reported())
                .containsExactly(
                        "02:00-02:10 the recovery window of main has a gap, which no regular backup covers: no log",
                        "03:00-03:10 the recovery window of main has a gap, which no regular backup covers: no log");
    }

    @Test
    void shouldNotMistakeAnEmptyStartForARollback() {
        recordRestore("01:00", "00:30", "9", true);
        recordStartWithoutData("02:03");
        recordRestore("02:06", "02:00", "12", false);

        assertThat(String.join("\n", cluster.reported()))
                .contains("02:03 node1 started with a different cluster ID, in epoch 1")
                .doesNotContain("earlier", "rolled back");
    }

    @Test
    void shouldShowTheLossOfEveryNode() {
        recordStartWithoutData("02:03");
        recordRestore("02:06", "02:00", "12", false);

        assertThat(cluster.reported()).first().asString().startsWith("02:00-02:06:01 every node was down");
    }

    @Test
    void shouldDateATotalOutageFromTheLastActivityAndNotFromAnOldBackup() {
        cluster.event("02:00", "node2", HistoryEvent.VANISHED);
        recordRestore("02:06", "00:30", "12", false);

        assertThat(cluster.reported()).anyMatch(line -> line.startsWith("02:00-02:06:01 every node was down"));
    }

    @Test
    void shouldNotCallAPlannedRestoreATotalOutage() {
        recordRestore("01:00", "00:30", "9", true);
        cluster.event("02:05", "node1", HistoryEvent.STOPPED);
        recordRestore("02:06", "02:00", "12", false);

        assertThat(cluster.reported()).noneMatch(line -> line.contains("every node"));
    }

    @Test
    void shouldNotMergeTheElectionsOfUnrelatedIncidents() {
        for (int incident = 0; incident < 15; incident++) {
            String time = "01:" + (10 + 3 * incident);
            cluster.event(time, "node" + (1 + incident % 3), HistoryEvent.VANISHED)
                    .event(time + ":02", "node" + (1 + (incident + 1) % 3), HistoryEvent.LEADER_WON)
                    .event(time + ":20", "node" + (1 + incident % 3), HistoryEvent.STARTED)
                    .event(time + ":30", "node" + (1 + incident % 3), HistoryEvent.SNAPSHOT_INSTALLED);
        }

        assertThat(cluster.reported()).hasSize(45).noneMatch(line -> line.contains("times"));
    }

    @Test
    void shouldNameCorruptionAndMarkATruncatedReason() {
        String reason = "read failed: block checksum mismatch in /" + "d".repeat(149) + "/000012.sst offset ";
        cluster.event("01:00", "node3", HistoryEvent.FAILED, "exit_code", "70", "reason", reason + "750")
                .event("01:00:09", "node3", HistoryEvent.STARTED);

        assertThat(cluster.reported())
                .containsExactly(
                        "01:00-01:00:09 node3 exited because of a corrupt data file (its disk may be failing): "
                                + reason + "... (exit 70); it started again");
    }
}
