package io.raftkv.offline;

import java.time.Instant;
import java.util.Optional;

/** The log entries to report. All bounds are inclusive, and an entry must be within all of them. */
record ReplayPeriod(Optional<Instant> since, Optional<Instant> until, long sinceIndex, long untilIndex) {
    boolean isBefore(long stampMillis) {
        return since.filter(from -> stampMillis < from.toEpochMilli()).isPresent();
    }

    boolean isOver(long stampMillis) {
        return until.filter(to -> stampMillis > to.toEpochMilli()).isPresent();
    }
}
