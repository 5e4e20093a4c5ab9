package io.raftkv.ctl.feature.restore;

import io.raftkv.command.LogPosition;

/**
 * Snapshot and log up to the last entry.
 *
 * @param term of that entry; 0 when not known, as long as an agent runs
 * @param stamp when it was written; {@code null} when not known
 * @param committed index up to which a majority certainly had everything
 * @param keyCount {@code null} when not known
 */
record SurvivorLogExtent(long term, long index, String stamp, long committed, Long keyCount) {
    LogPosition last() {
        return new LogPosition(term, index);
    }

    /** What a running agent tells. */
    public static SurvivorLogExtent reported(long index, long committed) {
        return new SurvivorLogExtent(0, index, null, committed, null);
    }
}
