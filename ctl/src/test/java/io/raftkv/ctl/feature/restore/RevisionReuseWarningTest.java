package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Command;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RevisionReuseWarningTest {
    private static final long RESTORED = 1_800_000_000;
    private static final long REVISION = new Command.OpenEpoch(RESTORED).revisionAfter(50) + 100;

    @ParameterizedTest
    @ValueSource(longs = {2, 600, 2048, 2049, 86_400})
    void shouldWarnExactlyWhileTwoRestoresOfABackupGetTheSameRevisions(long seconds) {
        long now = RESTORED + seconds;
        boolean repeats = new Command.OpenEpoch(now).revisionAfter(REVISION)
                == new Command.OpenEpoch(RESTORED + 1).revisionAfter(REVISION);

        assertThat(RevisionReuseWarning.of(RESTORED, 0, Instant.ofEpochSecond(now))
                        .isPresent())
                .isEqualTo(repeats);
    }

    @Test
    void shouldWarnIfAnOldBackupWouldLowerTheRunningClustersRevision() {
        long ahead = new Command.OpenEpoch(RESTORED + 1).revisionAfter(REVISION);
        Instant now = Instant.ofEpochSecond(RESTORED + 60);

        assertThat(RevisionReuseWarning.of(1, ahead, now)).isPresent();
        assertThat(RevisionReuseWarning.of(1, REVISION, now)).isEmpty();
    }
}
