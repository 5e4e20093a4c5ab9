package io.raftkv.history;

import io.raftkv.api.history.HistoryEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Detects the start and end of periods with slow WAL fsyncs. Not thread-safe. */
final class SlowFsyncDetector {
    /** Matches the threshold of the {@code WalFsyncSlow} alert. */
    private static final Duration THRESHOLD = Duration.ofMillis(100);

    private static final int SLOW_CHECKS_MIN = 3;
    /** A disk that is slow again within this time of a recovery is flapping. */
    private static final Duration FLAPPING_WINDOW = Duration.ofHours(1);
    /** A flapping disk must stay fast for this long, so that its events cannot displace the rest of the history. */
    private static final Duration FLAPPING_RECOVERY = Duration.ofMinutes(10);

    private boolean slow;
    private boolean flapping;
    private Instant lastRecovery = Instant.EPOCH;
    /** The number of consecutive checks that contradict {@link #slow}, starting at {@link #changedAt}. */
    private int changedChecks;

    private Instant changedAt;

    /** @param median the median fsync latency since the previous check, or zero if there was no fsync */
    Optional<HistoryEvent> detect(Instant now, Duration median) {
        if (!median.isZero()) {
            boolean slowNow = median.compareTo(THRESHOLD) > 0;
            changedChecks = slowNow == slow ? 0 : changedChecks + 1;
            if (changedChecks == 1) {
                changedAt = now;
            }
        }
        if (changedChecks < (slow ? 1 : SLOW_CHECKS_MIN)
                || now.isBefore(changedAt.plus(slow && flapping ? FLAPPING_RECOVERY : EventDetector.DEBOUNCE_PERIOD))) {
            return Optional.empty();
        }
        slow = !slow;
        changedChecks = 0;
        if (slow) {
            flapping = changedAt.isBefore(lastRecovery.plus(FLAPPING_WINDOW));
            return Optional.of(
                    HistoryEvent.of(changedAt, HistoryEvent.FSYNC_SLOW, "threshold_ms", THRESHOLD.toMillis()));
        }
        lastRecovery = now;
        return Optional.of(HistoryEvent.of(changedAt, HistoryEvent.FSYNC_NORMAL));
    }
}
