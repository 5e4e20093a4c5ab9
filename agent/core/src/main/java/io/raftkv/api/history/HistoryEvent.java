package io.raftkv.api.history;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An event in a node's history. Events never contain keys or values.
 *
 * @param code one of this class's constants; later versions may add codes
 * @param details the details documented for the code, any of which may be missing
 */
public record HistoryEvent(long timeMillis, String code, Map<String, String> details) {
    /** The node began serving. Details: {@code version}, {@code epoch}, {@code member_key}, {@code data_dir}. */
    public static final String STARTED = "STARTED";
    /** The node was stopped on request. Details: {@code reason}, the signal, and the {@code operation} that held the lease. */
    public static final String STOPPED = "STOPPED";
    /** The node exited because of a failure. Details: {@code exit_code}, {@code reason}. */
    public static final String FAILED = "FAILED";
    /**
     * The process was killed or the host went down. Recorded at the next start, with the last time that the node was
     * known to be running, which is at most a minute early. Details: {@code rebooted}, {@code true} if the host has
     * rebooted since.
     */
    public static final String VANISHED = "VANISHED";
    /** The node failed to start. Identical failures are recorded once. Details: {@code exit_code}, {@code reason}. */
    public static final String NOT_STARTED = "NOT_STARTED";
    /** The node became leader. Details: {@code term}. */
    public static final String LEADER_WON = "LEADER_WON";
    /** The node lost leadership. Details: the {@code term} in which it led. */
    public static final String LEADER_LOST = "LEADER_LOST";
    /**
     * This node is the leader, and {@code member} has stopped responding. The detail {@code reached} is {@code false}
     * if the member has never responded to this process.
     */
    public static final String MEMBER_SILENT = "MEMBER_SILENT";
    /** A {@code member} that this process found unresponsive is responding again. */
    public static final String MEMBER_BACK = "MEMBER_BACK";
    /** This node is the leader, and has promoted a {@code spare} in place of a {@code member}. Details: {@code cause}. */
    public static final String VOTER_SWAPPED = "VOTER_SWAPPED";
    /** This node is the leader, and has canceled a swap. The details are those of {@link #VOTER_SWAPPED}. */
    public static final String SWAP_CANCELED = "SWAP_CANCELED";
    /** This node has transferred leadership to a {@code member} in the preferred {@code zone}. */
    public static final String LEADERSHIP_RETURNED = "LEADERSHIP_RETURNED";

    /** A {@code member} was removed from the cluster. */
    public static final String MEMBER_REMOVED = "MEMBER_REMOVED";
    /**
     * The node has had no leader for several seconds. Details: {@code silent}, the members that did not respond during
     * that time. Each ID is followed by a comma, so that a truncated ID can be detected.
     */
    public static final String NO_LEADER = "NO_LEADER";
    /** The node has a leader again. */
    public static final String LEADER_FOUND = "LEADER_FOUND";
    /** Most WAL fsyncs have been slow for several seconds. Details: {@code threshold_ms}. */
    public static final String FSYNC_SLOW = "FSYNC_SLOW";
    /** WAL fsync latency is below the threshold again. */
    public static final String FSYNC_NORMAL = "FSYNC_NORMAL";
    /** Free space is below {@code storage.reserve}. Details: {@code free_bytes}, {@code reserve_bytes}. */
    public static final String DISK_SPACE_LOW = "ROOM_LOW";
    /** There is enough disk space again. Details: {@code free_bytes}. */
    public static final String DISK_SPACE_RECOVERED = "ROOM_BACK";
    /** A snapshot failed. Not recorded again until a snapshot has succeeded. */
    public static final String SNAPSHOT_FAILED = "SNAPSHOT_FAILED";
    /** The newest snapshot failed verification. */
    public static final String SNAPSHOT_DAMAGED = "SNAPSHOT_DAMAGED";
    /** The node fell so far behind that the leader sent it a snapshot. */
    public static final String SNAPSHOT_INSTALLED = "SNAPSHOT_INSTALLED";
    /** Files in the data directory were deleted or moved while the node was running. */
    public static final String FILES_GONE = "FILES_GONE";
    /** The node saw two different state hashes for the same index. */
    public static final String DATA_DIFFERS = "DATA_DIFFERS";
    /** The node was fenced and rejects requests. Details: {@code problem}, the code that {@code /health} reports. */
    public static final String FENCED = "FENCED";

    /**
     * The node has a problem for which there is no more specific event. Details: {@code problem}, which is a code of
     * {@code /health}, {@link #CERTIFICATE_EXPIRED} or {@link #BACKUP_BEHIND}.
     */
    public static final String PROBLEM_BEGAN = "PROBLEM_BEGAN";

    /** The node no longer reports a {@code problem}. */
    public static final String PROBLEM_ENDED = "PROBLEM_ENDED";

    /**
     * The node opened a new epoch from a backup. Details: {@code new_epoch}, {@code events_preserved}, and the restored
     * state's time ({@code state_ms}) and {@code members}.
     */
    public static final String RESTORED = "RESTORED";

    /** The node opened a new epoch from its own data, without the other members. The details are those of {@link #RESTORED}. */
    public static final String QUORUM_RECOVERED = "QUORUM_RECOVERED";

    /**
     * The revision history was erased on all nodes, outside routine compaction. Recorded by the leader. Details: {@code cause},
     * and the {@code member} that was compacting its data directory.
     */
    public static final String REVISIONS_ERASED = "REVISIONS_ERASED";

    /** The problem that a certificate in use has expired. */
    public static final String CERTIFICATE_EXPIRED = "CERTIFICATE_EXPIRED";

    /**
     * The leader's problem that a continuous backup has stalled. Details: {@code repository}, {@code lag_ms}, whether
     * uploads are {@code failing}, and their {@code error}.
     */
    public static final String BACKUP_BEHIND = "BACKUP_BEHIND";

    /** The history file has 239 bytes for an event's text, and truncates it before a character of up to four bytes. */
    private static final int TRUNCATED_BYTES_MIN = 236;

    public HistoryEvent {
        details = Map.copyOf(details);
    }

    /**
     * Creates an event.
     *
     * @param details alternating names and values
     */
    public static HistoryEvent of(Instant time, String code, Object... details) {
        Map<String, String> detailsByName = new HashMap<>();
        for (int i = 0; i < details.length; i += 2) {
            detailsByName.put(details[i].toString(), String.valueOf(details[i + 1]));
        }
        return new HistoryEvent(time.toEpochMilli(), code, detailsByName);
    }

    /** Returns a start's {@code member_key}. It is a hash, because the two IDs would take too much of an event's 256 bytes. */
    public static String memberKey(String clusterId, String nodeId) {
        return Integer.toHexString((clusterId + "/" + nodeId).hashCode());
    }

    public Instant time() {
        return Instant.ofEpochMilli(timeMillis);
    }

    /** Compares two starts of one node, and returns false only if they are known to have different cluster IDs. */
    public boolean sharesClusterWith(HistoryEvent otherStart) {
        String key = details.get("member_key");
        return key == null || key.equals(otherStart.details.getOrDefault("member_key", key));
    }

    /** Returns the node IDs in a detail, each of which is followed by a comma. A truncated ID is omitted. */
    public List<String> nodeIds(String detail) {
        List<String> ids = List.of(details.getOrDefault(detail, "").split(",", -1));
        return ids.subList(0, ids.size() - 1);
    }

    /**
     * Returns a detail for display, or an empty string. If the history file may have truncated the detail, an ellipsis
     * replaces the last word, because part of a word or number would be misleading.
     */
    public String displayText(String detail) {
        String text = details.getOrDefault(detail, "");
        StringBuilder stored = new StringBuilder(code);
        details.forEach(
                (name, value) -> stored.append('\n').append(name).append('=').append(value));
        boolean truncated = stored.toString().getBytes(StandardCharsets.UTF_8).length >= TRUNCATED_BYTES_MIN
                && details.values().stream().allMatch(other -> other.length() <= text.length());
        return truncated ? text.replaceFirst(" \\S*$", " ") + "..." : text;
    }
}
