package io.raftkv.ctl.feature.kv.history;

import io.raftkv.backup.TimeCoverage;
import java.time.Instant;

/** The log position up to which key history has been read. */
record KeyHistoryPosition(long epoch, long index, long stampMillis) {
    /** Returns whether the history up to the time has been read. A timestamp in the future proves nothing. */
    boolean reaches(Instant time) {
        return stampMillis >= time.toEpochMilli() && !TimeCoverage.isAhead(stampMillis, System.currentTimeMillis());
    }
}
