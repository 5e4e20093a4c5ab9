package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Command;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A restore starts an epoch, whose number is the Unix time in seconds. The revision then jumps to that second's range,
 * but by at least 2048 seconds' worth, so restores within that period can issue the same revisions.
 */
final class RevisionReuseWarningTest {
    private static final long BACKUP_EPOCH = 1_800_000_000;
    private static final long BACKUP_REVISION = new Command.OpenEpoch(BACKUP_EPOCH).revisionAfter(50) + 100;

    @ParameterizedTest
    @ValueSource(longs = {2, 600, 2048, 2049, 86_400})
    void shouldWarnExactlyWhileTwoRestoresOfABackupGetTheSameRevisions(long seconds) {
        long now = BACKUP_EPOCH + seconds;
        boolean repeats = new Command.OpenEpoch(now).revisionAfter(BACKUP_REVISION)
                == new Command.OpenEpoch(BACKUP_EPOCH + 1).revisionAfter(BACKUP_REVISION);

        assertThat(RevisionReuseWarning.of(BACKUP_EPOCH, 0, Instant.ofEpochSecond(now))
                        .isPresent())
                .isEqualTo(repeats);
    }

    @Test
    void shouldWarnIfAnOldBackupWouldLowerTheRunningClustersRevision() {
        long ahead = new Command.OpenEpoch(BACKUP_EPOCH + 1).revisionAfter(BACKUP_REVISION);
        Instant now = Instant.ofEpochSecond(BACKUP_EPOCH + 60);

        assertThat(RevisionReuseWarning.of(1, ahead, now)).isPresent();
        assertThat(RevisionReuseWarning.of(1, BACKUP_REVISION, now)).isEmpty();
    }
}
