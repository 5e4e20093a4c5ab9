package io.raftkv.ctl.feature.restore.epoch;

import io.raftkv.command.LogPosition;

/**
 * The extent of a survivor's snapshot and log, up to the last entry.
 *
 * @param term the last entry's term; 0 if unknown because an agent is running
 * @param stamp the last entry's time, or {@code null} if unknown
 * @param committed the highest index known to be committed
 * @param keyCount {@code null} if unknown
 */
public record SurvivorLogExtent(long term, long index, String stamp, long committed, Long keyCount) {
    public LogPosition last() {
        return new LogPosition(term, index);
    }

    /** Creates an extent from the indexes that a running agent reports. */
    public static SurvivorLogExtent reported(long index, long committed) {
        return new SurvivorLogExtent(0, index, null, committed, null);
    }
}
