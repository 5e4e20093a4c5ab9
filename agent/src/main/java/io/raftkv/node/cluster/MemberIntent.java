package io.raftkv.node.cluster;

/**
 * What the cluster has decided about this member; the leader carries it out, and the next one after a crash.
 */
public enum MemberIntent {
    /** Receives the log, and stays without a vote. */
    NONVOTER,
    /** A vote, as soon as it has caught up. */
    VOTER,
    /**
     * Has caught up and is being given its vote: between two configuration changes it stands in neither list.
     */
    PROMOTING,
    /** Leaves the configuration. */
    LEAVING
}
