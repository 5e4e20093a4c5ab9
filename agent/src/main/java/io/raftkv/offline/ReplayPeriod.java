package io.raftkv.offline;

import java.time.Instant;
import java.util.Optional;

/** The time range of log entries to report, from {@code since} to {@code until} inclusive. */
record ReplayPeriod(Optional<Instant> since, Optional<Instant> until) {
    boolean isBefore(long stampMillis) {
        return since.filter(from -> stampMillis < from.toEpochMilli()).isPresent();
    }

    boolean isOver(long stampMillis) {
        return until.filter(to -> stampMillis > to.toEpochMilli()).isPresent();
    }
}
