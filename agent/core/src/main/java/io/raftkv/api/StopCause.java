package io.raftkv.api;

/**
 * The reason that an agent is not running. The agent logs the constant's name when it refuses to start or exits after an
 * error, and raftkvctl chooses the remedy. Names may be added, but never changed. See {@code agent/docs/exit-codes.md}.
 */
public enum StopCause {
    /** A setting is invalid. The file is the setting's origin. */
    BAD_CONFIG,
    /** The agent may not read a file that the configuration names. */
    FILE_UNREADABLE,
    CERTIFICATE_EXPIRED,
    PORT_IN_USE,
    NO_SPACE,
    /** The data directory is not writable, or another process has locked it. */
    DATA_INACCESSIBLE,
    /** The data is incomplete, corrupt or stale, so the node must not vote with it. */
    DATA_UNUSABLE,
    /** The data is intact, but was written with another node ID, address or mode. */
    IDENTITY_CHANGED,
    /** The data belongs to another node or cluster. */
    FOREIGN_DATA,
    /** The node lacks a member's data, but a cluster counts it as a member or has rejected it. */
    NOT_JOINED,
    /** The node is empty and configured to run standalone, but a cluster has a member at its address. */
    NOT_CONFIGURED,
    /** The node has no data of its own, and cannot determine whether to bootstrap a cluster or join one. */
    CANNOT_BOOTSTRAP,
    RESTORE_INTERRUPTED,
    DISK_FAILED,
    HUNG,
    BUG,
    /** The JVM reports this cause, because the agent cannot. */
    HEAP_FULL,
    /** systemd reports this cause, which means that the host or the unit has run out of memory. */
    KILLED_BY_KERNEL,
    /** The agent was stopped or killed while nothing was wrong with it. */
    STOPPED,
    UNKNOWN
}
