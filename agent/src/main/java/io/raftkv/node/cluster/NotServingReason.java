package io.raftkv.node.cluster;

import io.raftkv.api.ErrorCode;

/** Why a node refuses, most final first: the first one that stands is the one that a client hears. */
public enum NotServingReason {
    /** The cluster went on under a higher epoch; this data directory belongs to a future that was left. */
    SUPERSEDED(ErrorCode.SUPERSEDED, true),
    /** A member is in a higher epoch that nobody leads: superseded, unless that member goes back. */
    SUSPENDED(ErrorCode.NOT_READY, true),
    /** The members' records name another life of this node id: an old copy, or a replaced disk. */
    DISOWNED(ErrorCode.NOT_READY, true),
    /** The cluster removed this node. */
    REMOVED(ErrorCode.NOT_READY, true),
    /** This node's state differs from the majority's at the same index. */
    DIVERGED(ErrorCode.NOT_READY, true),
    /** This node's files were deleted while it runs, and the others are safe without it. */
    DELETED(ErrorCode.NOT_READY, true),
    STARTING(ErrorCode.NOT_READY, false),
    DRAINING(ErrorCode.DRAINING, false);

    private final ErrorCode code;
    private final boolean fault;

    NotServingReason(ErrorCode code, boolean fault) {
        this.code = code;
        this.fault = fault;
    }

    /** What clients are answered with. */
    public ErrorCode code() {
        return code;
    }

    /** Whether somebody has to act: such a node is degraded, not merely not ready. */
    public boolean fault() {
        return fault;
    }

    /**
     * Whether the node leaves its group for this: its engine stops, and with it its vote. Who is suspended votes
     * on.
     */
    boolean fences() {
        return fault && this != SUSPENDED;
    }
}
