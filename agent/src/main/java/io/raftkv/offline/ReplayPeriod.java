package io.raftkv.offline;

import java.time.Instant;
import java.util.Optional;

/** Which part of the log is told: entries from {@code since} on, up to and including {@code until}. */
record ReplayPeriod(Optional<Instant> since, Optional<Instant> until) {
    boolean isBefore(long stampMillis) {
        return since.filter(from -> stampMillis < from.toEpochMilli()).isPresent();
    }

    boolean isOver(long stampMillis) {
        return until.filter(to -> stampMillis > to.toEpochMilli()).isPresent();
    }
}
