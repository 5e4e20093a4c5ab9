package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.node.BackupService.BackupThrottle;
import org.junit.jupiter.api.Test;

final class BackupThrottleTest {
    private static final long MILLI = 1_000_000;

    private long index;
    private long worked;
    private long now;
    private final BackupThrottle pace = new BackupThrottle(2, () -> index, () -> worked, () -> now);

    private void work(long millis, long tookMillis) {
        worked += millis * MILLI;
        now += tookMillis * MILLI;
    }

    @Test
    void shouldUseTenPercentOfOneOfTwoCpusDuringWrites() {
        work(20, 20);
        index++;

        assertThat(pace.pauseNanos()).isEqualTo(180 * MILLI);

        now += 180 * MILLI;
        work(20, 50);
        index++;
        assertThat(pace.pauseNanos()).isEqualTo(150 * MILLI);
    }

    @Test
    void shouldNotThrottleWithoutWrites() {
        work(20, 20);
        assertThat(pace.pauseNanos()).isZero();
    }

    /** A slow network keeps it waiting long enough. */
    @Test
    void shouldNotPauseWhenReaderIsSlow() {
        work(20, 500);
        index++;
        assertThat(pace.pauseNanos()).isZero();
    }
}
