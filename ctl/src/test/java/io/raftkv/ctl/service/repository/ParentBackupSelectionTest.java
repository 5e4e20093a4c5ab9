package io.raftkv.ctl.service.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.service.repository.catalog.BackupChainLimit;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CatalogEntryFixtures;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the next backup's parent is selected. {@code IncrementalBackupTest} covers the cases with corruption. */
final class ParentBackupSelectionTest {
    private static final Instant START = Instant.parse("2026-01-01T02:30:00Z");
    private static final BackupChainLimit DAILY = new BackupChainLimit(Duration.ofDays(1));

    /** Returns a full backup followed by incremental backups at one-minute intervals. */
    private static List<CatalogEntry> chain(int length) {
        List<CatalogEntry> chain = new ArrayList<>();
        for (int i = 0; i < length; i++) {
            String parent = i == 0 ? null : chain.get(i - 1).id();
            chain.add(CatalogEntryFixtures.verified(START.plus(Duration.ofMinutes(i)), parent));
        }
        return chain;
    }

    private static ParentBackupSelection choose(List<CatalogEntry> entries, long epoch, Duration elapsed) {
        return ParentBackupSelection.of(entries, HistoryPoint.startOfEpoch("one", epoch))
                .within(DAILY, START.plus(elapsed));
    }

    @Test
    void shouldChooseNewestBackupAsParent() {
        List<CatalogEntry> chain = chain(3);

        assertThat(choose(chain, 1, Duration.ofHours(23)).parent()).contains(chain.get(2));
    }

    @Test
    void shouldStartNewChainForDifferentClusterOrEpoch() {
        assertThat(choose(List.of(), 1, Duration.ZERO).reason()).isEqualTo("there is no backup of this cluster yet");
        assertThat(choose(chain(2), 2, Duration.ofHours(1)).reason()).contains("started a new epoch");
        assertThat(ParentBackupSelection.of(chain(2), HistoryPoint.startOfEpoch("two", 1))
                        .within(DAILY, START)
                        .parent())
                .isEmpty();
    }

    /** Otherwise no full backup would be created until that date. */
    @Test
    void shouldNotExtendFutureDatedFullBackup() {
        assertThat(choose(chain(2), 1, Duration.ofDays(-3)).reason()).contains("is dated in the future");
    }

    /** The chain's full backup was created at 03:30 Berlin time. */
    @Test
    void shouldStartNewChainAfterDailyTimeEvenIfMissed() {
        ZoneId berlin = ZoneId.of("Europe/Berlin");
        BackupChainLimit at = BackupChainLimit.fullAt(LocalTime.of(2, 30), berlin);
        List<CatalogEntry> chain = chain(2);

        for (String notYetDue : List.of("2026-01-01T04:00", "2026-01-02T02:29")) {
            Instant now = LocalDateTime.parse(notYetDue).atZone(berlin).toInstant();
            assertThat(ParentBackupSelection.of(chain, HistoryPoint.startOfEpoch("one", 1))
                            .within(at, now)
                            .parent())
                    .as(notYetDue)
                    .isPresent();
        }
        for (String due : List.of("2026-01-02T02:30", "2026-01-02T09:15", "2026-01-05T01:00")) {
            Instant now = LocalDateTime.parse(due).atZone(berlin).toInstant();
            assertThat(ParentBackupSelection.of(chain, HistoryPoint.startOfEpoch("one", 1))
                            .within(at, now)
                            .reason())
                    .as(due)
                    .startsWith("a full backup is due each day at 02:30");
        }
    }

    @Test
    void shouldLimitChainAgeAndLength() {
        assertThat(choose(chain(2), 1, Duration.ofDays(1).minusMinutes(9)).reason())
                .as("a full backup is due slightly early because timers are imprecise")
                .startsWith("a full backup is due every 1d, and the last one was b-20260101T023000Z");
        assertThat(choose(chain(BackupChainLimit.LENGTH_MAX - 1), 1, Duration.ofHours(4))
                        .parent())
                .isPresent();
        assertThat(choose(chain(BackupChainLimit.LENGTH_MAX), 1, Duration.ofHours(4))
                        .reason())
                .contains("has 200 backups");
        assertThatThrownBy(() -> new BackupChainLimit(Duration.ofSeconds(5)))
                .hasMessageContaining("full backup interval");
    }
}
