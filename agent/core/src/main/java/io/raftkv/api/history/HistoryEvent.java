package io.raftkv.api.history;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Something that happened to a node. It never names a key or a value.
 *
 * @param code one of the constants here; later versions may have more
 * @param details as the constant says; any of them may be missing
 */
public record HistoryEvent(long timeMillis, String code, Map<String, String> details) {
    /** It serves. {@code version}, {@code epoch}, {@code data_dir}. */
    public static final String STARTED = "STARTED";
    /** It ended because it was told to. {@code reason}: the signal. */
    public static final String STOPPED = "STOPPED";
    /** It ended by itself. {@code exit_code}, {@code reason}. */
    public static final String FAILED = "FAILED";
    /**
     * Its process ended without a word: killed, or the machine went down. The next start writes this, with the time
     * of the last sign of life, which is at most a minute early. {@code rebooted}: {@code true} if the machine has
     * started anew since.
     */
    public static final String VANISHED = "VANISHED";
    /** It could not start. {@code exit_code}, {@code reason}. Attempts that fail alike are written once. */
    public static final String NOT_STARTED = "NOT_STARTED";
    /** {@code term}. */
    public static final String LEADER_WON = "LEADER_WON";
    /** {@code term} in which it led. */
    public static final String LEADER_LOST = "LEADER_LOST";
    /** It leads, and {@code member} does not answer it any more. */
    public static final String MEMBER_SILENT = "MEMBER_SILENT";
    /** {@code member} answers again, after this process has seen it silent. */
    public static final String MEMBER_BACK = "MEMBER_BACK";
    /** Free space is below {@code storage.reserve}. {@code free_bytes}, {@code reserve_bytes}. */
    public static final String ROOM_LOW = "ROOM_LOW";
    /** There is room again. {@code free_bytes}. */
    public static final String ROOM_BACK = "ROOM_BACK";
    /** Written once, until a snapshot has been made again. */
    public static final String SNAPSHOT_FAILED = "SNAPSHOT_FAILED";
    /** The newest snapshot did not pass its check. */
    public static final String SNAPSHOT_DAMAGED = "SNAPSHOT_DAMAGED";
    /** It was so far behind that the leader sent it the whole state. */
    public static final String SNAPSHOT_INSTALLED = "SNAPSHOT_INSTALLED";
    /** Files of its data directory were deleted or moved while it ran. */
    public static final String FILES_GONE = "FILES_GONE";
    /** It has seen two state hashes for one index. */
    public static final String DATA_DIFFERS = "DATA_DIFFERS";
    /** It serves nobody any more. {@code problem}: the code that {@code /health} names. */
    public static final String FENCED = "FENCED";

    public HistoryEvent {
        details = Map.copyOf(details);
    }

    /** @param details names and values in turn */
    public static HistoryEvent of(Instant time, String code, Object... details) {
        Map<String, String> detailsByName = new HashMap<>();
        for (int i = 0; i < details.length; i += 2) {
            detailsByName.put(details[i].toString(), String.valueOf(details[i + 1]));
        }
        return new HistoryEvent(time.toEpochMilli(), code, detailsByName);
    }

    public Instant time() {
        return Instant.ofEpochMilli(timeMillis);
    }
}
