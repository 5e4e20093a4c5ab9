package io.raftkv.ctl.service.repository.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.ArchiveTimes;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.command.LogPosition;
import io.raftkv.ctl.service.repository.BranchTree;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests restores to a point in time when a clock was wrong. All times are hours after a date in the past. Each backup
 * has three clock readings: the leader's for the last write, the source node's, and the backup job's.
 */
final class ClockFaultsTest {
    private static final int MONTH = 30 * 24;
    private static final String LOCATION = "here";

    private final List<CatalogEntry> entries = new ArrayList<>();
    private long highestStampMillis;
    private boolean recordsTimes = true;

    @Test
    void shouldCoverTheIdleTimeUpToTheBackup() {
        full(0, 1, 1);
        String last = incremental(2, 5, 5);

        assertThat(choose(4)).isEqualTo(last);
        assertThatThrownBy(() -> choose(6)).hasMessageStartingWith("no backup");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRefuseTimesAfterAFastClockEvenOnceItsTimeHasPassed(boolean catalogRecordsTimes) {
        recordsTimes = catalogRecordsTimes;
        String first = full(0, 1, 1);
        incremental(MONTH + 2, 3, 3);
        incremental(4, 5, 5);
        incremental(2 * MONTH, 2 * MONTH, 2 * MONTH);

        assertThat(choose(0)).isEqualTo(first);
        assertRefused(2, 4, MONTH + 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldDistrustABackupWhoseJobSharedTheFastClock(boolean catalogRecordsTimes) {
        recordsTimes = catalogRecordsTimes;
        full(0, 1, 1);
        incremental(MONTH + 2, MONTH + 3, MONTH + 3);
        full(4, 5, 5);

        assertRefused(2, 6);
    }

    @Test
    void shouldStartANewChainOnceTheClockIsRightAndRestoreItByTime() {
        full(0, 1, 1);
        assertThat(fullBackupReason(incremental(MONTH + 2, MONTH + 2, 2))).isEmpty();
        assertThat(fullBackupReason(incremental(4, 4, 4))).isPresent();
        full(5, 6, 6);
        String last = incremental(9, 9, 9);

        assertThat(fullBackupReason(last)).isEmpty();
        assertThat(choose(7)).isEqualTo(last);
        assertRefused(3, 5);
        RecoveryWindow window = RecoveryWindow.of(
                "one", BranchTree.of(entries, List.of()).protecting("one", Optional.empty()), entries);
        assertThat(window.ranges())
                .extracting(range -> range.clockFault() != null)
                .containsExactly(false, true, false);
        Random random = new Random(1);
        for (int drill = 0; drill < 50; drill++) {
            assertThat(window.randomMoment(random).orElseThrow())
                    .matches(moment -> !moment.isAfter(time(1)) || !moment.isBefore(time(6)));
        }
        assertThatThrownBy(() -> choose(10)).hasMessageStartingWith("no backup");
    }

    @Test
    void shouldKeepTheTimesBeforeASlowClock() {
        String first = full(0, 2, 2);
        incremental(3 - MONTH, 4, 4);
        full(5 - MONTH, 6 - MONTH, 6);
        incremental(8, 9, 9);

        assertThat(choose(1)).isEqualTo(first);
        assertRefused(3, 7);
    }

    @Test
    void shouldNotMergeCorrectlyDatedArchivesWithLaterMisdatedOnes() {
        full(0, 1, 1);
        String lastCorrect = incremental(2, 2, 2);
        for (int hour = 3; hour < 8; hour++) {
            incremental(MONTH + hour, hour, hour);
        }
        BackupChain chain = new BackupChain(entries.stream()
                .map(entry -> entry.parent() == null ? entry : entry.withMergeLevel(MergePolicy.FIRST_LEVEL))
                .toList());

        assertThat(MergePolicy.due(chain, 0, true).orElseThrow().base().end().id())
                .isEqualTo(lastCorrect);
    }

    private Optional<String> fullBackupReason(String id) {
        return new BackupChainLimit(Duration.ofDays(7))
                .fullBackupReason(BackupChainResolver.of(entries).chain(id).orElseThrow(), time(10));
    }

    private void assertRefused(int... hours) {
        for (int hour : hours) {
            assertThatThrownBy(() -> choose(hour)).hasMessageContaining("a clock was wrong");
        }
    }

    private String choose(int hour) {
        return BackupChainResolver.of(entries)
                .choose(new RestoreTarget.AtTime(time(hour)), LOCATION)
                .chain()
                .end()
                .id();
    }

    private String full(int leaderHour, int nodeHour, int jobHour) {
        return writeAndBackUp(null, leaderHour, nodeHour, jobHour);
    }

    private String incremental(int leaderHour, int nodeHour, int jobHour) {
        return writeAndBackUp(entries.get(entries.size() - 1), leaderHour, nodeHour, jobHour);
    }

    private String writeAndBackUp(CatalogEntry parent, int leaderHour, int nodeHour, int jobHour) {
        highestStampMillis = Math.max(highestStampMillis, time(leaderHour).toEpochMilli());
        Long stamp = parent == null ? null : time(leaderHour).toEpochMilli();
        long nodeMillis = time(nodeHour).toEpochMilli();
        BackupId id = BackupId.of(time(jobHour), 1);
        LogPosition last = new LogPosition(1, entries.size() + 1);
        entries.add(new CatalogEntry(
                id.value(),
                id.archive(false),
                4,
                "0".repeat(64),
                null,
                parent == null ? null : parent.id(),
                "one",
                1,
                parent == null ? last : parent.last(),
                parent == null ? highestStampMillis : null,
                last,
                highestStampMillis,
                1,
                "0".repeat(32),
                last.index(),
                100,
                time(jobHour).toEpochMilli(),
                "test",
                BackupCheckResult.good(time(3 * MONTH).toEpochMilli(), VerificationLevel.CONTENTS),
                null,
                null,
                null,
                null,
                null,
                recordsTimes ? new ArchiveTimes(stamp, stamp, 0, nodeMillis, nodeMillis) : null,
                null,
                null,
                null));
        return id.value();
    }

    private static Instant time(int hour) {
        return Instant.parse("2026-01-01T00:00:00Z").plus(Duration.ofHours(hour));
    }
}
