package io.raftkv.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

/**
 * Tests a backup's CPU share on a host with two CPUs. The load is the clients' request rate multiplied by their
 * latency. A backup gets a whole CPU up to a load of 0.2, and its share falls to 5% of all CPUs at a load of 0.5.
 */
final class BackupThrottleTest {
    private static final long MILLI = 1_000_000;

    private long clientBusyNanos;
    private long backupCpuNanos;
    private long now;
    private final BackupThrottle throttle =
            new BackupThrottle(2, () -> clientBusyNanos, () -> backupCpuNanos, () -> now);

    /** Runs the backup for some seconds under a constant load, and returns the fraction of one CPU that it got. */
    private double runBackup(double load, int seconds) {
        long startNanos = now;
        long workedBefore = backupCpuNanos;
        while (now - startNanos < seconds * 1000 * MILLI) {
            backupCpuNanos += 10 * MILLI;
            advanceTime(10 * MILLI, load);
            advanceTime(throttle.pauseNanos(), load);
        }
        return (double) (backupCpuNanos - workedBefore) / (now - startNanos);
    }

    private void advanceTime(long nanos, double load) {
        now += nanos;
        clientBusyNanos += (long) (nanos * load);
    }

    @Test
    void shouldNotThrottleNextToALightWriter() {
        assertThat(runBackup(20 * 0.002, 5)).isEqualTo(1);
    }

    @Test
    void shouldSlowDownWhenTheSameWritesTakeLonger() {
        assertThat(runBackup(20 * 0.0175, 5)).isCloseTo(0.5, within(0.01));
    }

    @Test
    void shouldUseFivePercentOfTheCpusUnderFullLoadFromTheStart() {
        assertThat(runBackup(64, 1)).isCloseTo(0.1, within(0.001));
    }

    @Test
    void shouldFollowAChangingLoad() {
        runBackup(0, 60);
        runBackup(1, 1);
        assertThat(runBackup(1, 1)).isCloseTo(0.1, within(0.001));
        runBackup(0, 2);
        assertThat(runBackup(0, 1)).isEqualTo(1);
    }

    @Test
    void shouldIgnoreASingleSlowFsync() {
        runBackup(0, 2);
        clientBusyNanos += 50 * MILLI;
        assertThat(runBackup(0, 1)).isEqualTo(1);
    }

    @Test
    void shouldNotPauseWhenReaderIsSlow() {
        backupCpuNanos += 20 * MILLI;
        advanceTime(500 * MILLI, 64);
        assertThat(throttle.pauseNanos()).isZero();
    }
}
