package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** Somebody said that an item is done. */
record SignOff(long atMillis, String by) {
    Instant time() {
        return Instant.ofEpochMilli(atMillis);
    }
}
