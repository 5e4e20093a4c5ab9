package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryEvent;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/**
 * An exit that a corrupt database file caused. The node rebuilds its database at the next start, so this record may be the
 * only sign of a failing disk.
 *
 * @param time the time of the exit, on this machine's clock
 */
public record RecordedCorruption(String node, Instant time, String reason) {
    /** Follows the node's ID in a sentence. */
    public static final String SUMMARY = "exited because of a corrupt data file (its disk may be failing)";

    /** Matches RocksDB's messages for a corrupt table file, which every agent with a history records as the reason. */
    private static final Pattern REASON = Pattern.compile("(?i)corrupt|checksum mismatch|bad table magic number"
            + "|bad block|bad entry in block|truncated block read|file size mismatch|file is too short");

    /** Returns a node's exits because of corruption, oldest first. */
    public static List<RecordedCorruption> of(NodeHistory history) {
        return history.events().stream()
                .filter(RecordedCorruption::isShownBy)
                .map(event ->
                        new RecordedCorruption(history.id(), history.localTime(event), event.displayText("reason")))
                .toList();
    }

    public static boolean isShownBy(HistoryEvent event) {
        return event.code().equals(HistoryEvent.FAILED)
                && REASON.matcher(event.details().getOrDefault("reason", "")).find();
    }
}
