package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

final class BackupThrottleTest {
    private static final long MILLI = 1_000_000;

    private long busy;
    private long worked;
    private long now;
    private final BackupThrottle throttle = new BackupThrottle(2, () -> busy, () -> worked, () -> now);

    /** Runs the backup for some seconds under a constant load, and returns the fraction of one CPU that it got. */
    private double cpuShare(double load, int seconds) {
        long startNanos = now;
        long workedBefore = worked;
        while (now - startNanos < seconds * 1000 * MILLI) {
            worked += 10 * MILLI;
            pass(10 * MILLI, load);
            pass(throttle.pauseNanos(), load);
        }
        return (double) (worked - workedBefore) / (now - startNanos);
    }

    private void pass(long nanos, double load) {
        now += nanos;
        busy += (long) (nanos * load);
    }

    @Test
    void shouldNotThrottleNextToALightWriter() {
        assertThat(cpuShare(20 * 0.002, 5)).isEqualTo(1);
    }

    @Test
    void shouldSlowDownWhenTheSameWritesTakeLonger() {
        assertThat(cpuShare(20 * 0.0175, 5)).isCloseTo(0.5, within(0.01));
    }

    @Test
    void shouldUseFivePercentOfTheCpusUnderFullLoadFromTheStart() {
        assertThat(cpuShare(64, 1)).isCloseTo(0.1, within(0.001));
    }

    @Test
    void shouldFollowAChangingLoad() {
        cpuShare(0, 60);
        cpuShare(1, 1);
        assertThat(cpuShare(1, 1)).isCloseTo(0.1, within(0.001));
        cpuShare(0, 2);
        assertThat(cpuShare(0, 1)).isEqualTo(1);
    }

    @Test
    void shouldIgnoreASingleSlowFsync() {
        cpuShare(0, 2);
        busy += 50 * MILLI;
        assertThat(cpuShare(0, 1)).isEqualTo(1);
    }

    @Test
    void shouldNotPauseWhenReaderIsSlow() {
        worked += 20 * MILLI;
        pass(500 * MILLI, 64);
        assertThat(throttle.pauseNanos()).isZero();
    }
}
