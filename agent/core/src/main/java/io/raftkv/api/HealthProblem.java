package io.raftkv.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A health problem that a node reports, in both machine-readable and human-readable form.
 *
 * @param code a stable identifier; later versions may add codes
 * @param message a description, whose wording may change
 * @param remedy the suggested fix; {@code null} if no action is needed
 * @param details machine-readable values from the message, by name
 */
public record HealthProblem(
        String code,
        String message,
        String remedy,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> details) {
    /** The cluster has moved to a higher epoch without this node. Details: that {@code epoch}, and its {@code witness}. */
    public static final String SUPERSEDED = "SUPERSEDED";
    /** A member's address reports a higher epoch that is inconclusive. Details: as for {@link #SUPERSEDED}. */
    public static final String SUSPENDED = "SUSPENDED";
    /** The node has lost data that it acknowledged, because its data directory is stale. */
    public static final String OLD_COPY = "OLD_COPY";
    /** The member was replaced and uses a different data directory. */
    public static final String REPLACED = "REPLACED";
    /** The cluster removed this node. */
    public static final String REMOVED = "REMOVED";
    /** This node's data differs from the majority's. */
    public static final String DIVERGED = "DIVERGED";
    /** The replicas' data differs. Details: {@code index}, and {@code hash.ID} for each replica. */
    public static final String REPLICAS_DIFFER = "REPLICAS_DIFFER";

    /** The node's files were deleted while it ran, so it has left the cluster. */
    public static final String FILES_DELETED = "FILES_DELETED";
    /** The node's files were deleted, but the other members still depend on the data that its process holds open. */
    public static final String FILES_MISSING = "FILES_MISSING";

    /** Details: {@link #NEEDS_REBUILD}. */
    public static final String STARTING = "STARTING";
    /** The detail that is {@code true} if the cluster rejects a joining node, because the member had another data directory. */
    public static final String NEEDS_REBUILD = "needs_rebuild";

    public static final String DRAINING = "DRAINING";
    public static final String NO_LEADER = "NO_LEADER";
    public static final String CATCHING_UP = "CATCHING_UP";
    /** The node has just joined and is not yet a voter. */
    public static final String AWAITING_VOTE = "AWAITING_VOTE";

    public static final String NO_SPACE = "NO_SPACE";

    /** A write to the node's data directory is hung. */
    public static final String DISK_STALLED = "DISK_STALLED";

    /** The node is the leader but is not committing its pending writes. */
    public static final String NO_PROGRESS = "NO_PROGRESS";

    /** All recent writes that clients sent to this node have failed. */
    public static final String WRITES_FAILING = "WRITES_FAILING";
    /** The node follows a leader, but cannot serve linearizable reads. */
    public static final String READS_FAILING = "READS_FAILING";

    /** The audit log cannot be written. */
    public static final String AUDIT = "AUDIT";
    /** A changed certificate, key or CA file is unusable, so the previous one remains in use. */
    public static final String CERTIFICATE = "CERTIFICATE";
    /** The health check itself hung or failed. */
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

    /** Returns the message and remedy as human-readable text. */
    public String text() {
        return remedy == null ? message : message + ". Remedy: " + remedy;
    }
}
