package io.raftkv.ctl.feature.report;

import java.time.Instant;

/** An operator's confirmation that a checklist item is done. */
record SignOff(long atMillis, String by) {
    Instant time() {
        return Instant.ofEpochMilli(atMillis);
    }
}
