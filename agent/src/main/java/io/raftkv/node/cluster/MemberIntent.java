package io.raftkv.node.cluster;

/**
 * A member's desired state. The leader reconciles the configuration with it, and a new leader resumes after a crash.
 */
public enum MemberIntent {
    /** Receives the log and remains a nonvoter. */
    NONVOTER,
    /** Becomes a voter as soon as it has caught up. */
    VOTER,
    /**
     * Has caught up and is being promoted. Between the two configuration changes, it is neither a voter nor a nonvoter.
     */
    PROMOTING,
    /** Leaves the configuration. */
    LEAVING
}
