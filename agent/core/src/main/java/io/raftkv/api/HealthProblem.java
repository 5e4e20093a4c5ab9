package io.raftkv.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Something that is wrong with a node, for programs and for people.
 *
 * @param code stable name; an agent of a later version may send others
 * @param message what is wrong, in words that may change
 * @param remedy what helps; {@code null} where nothing has to be done
 * @param details what a program may need of the message, by name
 */
public record HealthProblem(
        String code,
        String message,
        String remedy,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> details) {
    /** The cluster went on under a higher epoch, without this node. */
    public static final String SUPERSEDED = "SUPERSEDED";
    /** A member is in a higher epoch that nobody leads. */
    public static final String SUSPENDED = "SUSPENDED";
    /** The node has lost something that it confirmed, because its data directory is an old copy. */
    public static final String OLD_COPY = "OLD_COPY";
    /** The member has another data directory now. */
    public static final String REPLACED = "REPLACED";
    /** The cluster removed this node. */
    public static final String REMOVED = "REMOVED";
    /** A majority has other data than this node. */
    public static final String DIVERGED = "DIVERGED";
    /** Some replicas have other data than others: {@code index}, and {@code hash.ID} of each. */
    public static final String REPLICAS_DIFFER = "REPLICAS_DIFFER";

    /** The node's files were deleted while it ran, so it has left the cluster. */
    public static final String FILES_DELETED = "FILES_DELETED";
    /** The same, but the others are not safe without what its process still has open. */
    public static final String FILES_MISSING = "FILES_MISSING";

    public static final String STARTING = "STARTING";
    public static final String DRAINING = "DRAINING";
    public static final String NO_LEADER = "NO_LEADER";
    public static final String CATCHING_UP = "CATCHING_UP";
    /** The node has just joined. */
    public static final String AWAITING_VOTE = "AWAITING_VOTE";

    public static final String NO_SPACE = "NO_SPACE";

    /** A write to the node's data directory does not return. */
    public static final String DISK_STALLED = "DISK_STALLED";

    /** The node leads, but commits nothing although writes are waiting. */
    public static final String NO_PROGRESS = "NO_PROGRESS";

    /** All recent writes that clients sent to this node have failed. */
    public static final String WRITES_FAILING = "WRITES_FAILING";
    /** The audit trail cannot be written. */
    public static final String AUDIT = "AUDIT";
    /** A certificate, key or CA file has changed and cannot be used; the old ones are. */
    public static final String CERTIFICATE = "CERTIFICATE";
    /** The node's own check hangs or fails. */
    public static final String NO_CHECK = "NO_CHECK";

    public HealthProblem {
        details = details == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(details));
    }

    public HealthProblem(String code, String message, String remedy) {
        this(code, message, remedy, Map.of());
    }

    public HealthProblem(String code, String message) {
        this(code, message, null);
    }

    /** For people. */
    public String text() {
        return remedy == null ? message : message + ". Remedy: " + remedy;
    }
}
