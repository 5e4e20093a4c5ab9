package io.raftkv.ctl.feature.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class BackupDeadlineTest {
    private static final long GIB = 1 << 30;

    private long now;
    private final BackupDeadline deadline = new BackupDeadline(Duration.ofMinutes(5), () -> now);

    private boolean isExpiredAfter(int minutes) {
        now += Duration.ofMinutes(minutes).toNanos();
        return deadline.isExpired();
    }

    @Test
    void shouldExpireOnlyWithoutProgress() {
        for (int done = 1; done < 10; done++) {
            assertThat(isExpiredAfter(4)).isFalse();
            deadline.progress(done, GIB);
        }
        assertThat(isExpiredAfter(5)).isTrue();
    }

    /** The upload reports no progress, so the 5 minutes are extended by 17 minutes: 1 GiB at 1 MiB/s. */
    @Test
    void shouldAllowForTheUploadOfALargeArchive() {
        deadline.progress(GIB, GIB);
        assertThat(isExpiredAfter(22)).isFalse();
        assertThat(isExpiredAfter(1)).isTrue();
    }
}
