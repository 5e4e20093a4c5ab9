package io.raftkv.node.cluster;

import io.raftkv.api.ErrorCode;

/**
 * A reason for a node to reject requests, in order of decreasing permanence. Clients see the first reason that applies.
 */
public enum NotServingReason {
    /** The cluster has moved to a higher epoch, and this data directory belongs to an abandoned history. */
    SUPERSEDED(ErrorCode.SUPERSEDED, true),
    /** A member's address reports a higher epoch, but without a leader or under another node ID. */
    SUSPENDED(ErrorCode.NOT_READY, true),
    /** The member records refer to another incarnation of this node ID: the data directory is stale or was replaced. */
    DISOWNED(ErrorCode.NOT_READY, true),
    /** The cluster removed this node. */
    REMOVED(ErrorCode.NOT_READY, true),
    /** This node's state differs from the majority's at the same index. */
    DIVERGED(ErrorCode.NOT_READY, true),
    /** This node's files were deleted while it was running, and the cluster is safe without it. */
    DELETED(ErrorCode.NOT_READY, true),
    STARTING(ErrorCode.NOT_READY, false),
    DRAINING(ErrorCode.DRAINING, false);

    private final ErrorCode code;
    private final boolean fault;

    NotServingReason(ErrorCode code, boolean fault) {
        this.code = code;
        this.fault = fault;
    }

    /** Returns the error code that clients receive. */
    public ErrorCode code() {
        return code;
    }

    /** Returns whether an operator must intervene, in which case the node is degraded rather than merely not ready. */
    public boolean fault() {
        return fault;
    }

    /**
     * Returns whether this reason stops the engine, so that the node no longer votes. A suspended node keeps voting.
     */
    public boolean fences() {
        return fault && this != SUSPENDED;
    }
}
