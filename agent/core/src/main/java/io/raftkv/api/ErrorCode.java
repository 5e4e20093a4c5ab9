package io.raftkv.api;

/** The agent's error codes. Each has an HTTP status and indicates whether the request may have taken effect. */
public enum ErrorCode {
    BAD_REQUEST(400, RequestEffect.NONE),
    UNAUTHENTICATED(401, RequestEffect.NONE),
    FORBIDDEN(403, RequestEffect.NONE),
    KEY_NOT_FOUND(404, RequestEffect.NONE),
    NODE_NOT_FOUND(404, RequestEffect.NONE),
    TOKEN_NOT_FOUND(404, RequestEffect.NONE),
    UNKNOWN_PATH(404, RequestEffect.NONE),
    METHOD_NOT_ALLOWED(405, RequestEffect.NONE),
    /**
     * The request conflicts with the cluster's state, such as a different address for a known ID, a removed node or a
     * wiped disk.
     */
    CONFLICT(409, RequestEffect.NONE),
    /** The request would cause a loss of quorum. */
    QUORUM_AT_RISK(409, RequestEffect.NONE),
    /** Another operation holds the operation lease. */
    LEASE_HELD(409, RequestEffect.NONE),
    /** The specified lease has expired, been released or been taken over. */
    LEASE_LOST(409, RequestEffect.NONE),
    /** The session has ended, never existed, or belongs to another client. */
    SESSION_LOST(409, RequestEffect.NONE),
    /** This node's log does not continue from the specified backup. Take a full backup instead. */
    NO_CONTINUATION(409, RequestEffect.NONE),
    /** This node does not have the changes after the watch's start revision. Read the keys again. */
    COMPACTED(410, RequestEffect.NONE),
    /** A condition (If-Match, If-None-Match, a batch condition) was not met. */
    CONDITION_FAILED(412, RequestEffect.NONE),
    TOO_LARGE(413, RequestEffect.NONE),
    /**
     * The body is compressed or is a form with files, so the stored value would not be the one that the client
     * intended.
     */
    UNSUPPORTED_BODY(415, RequestEffect.NONE),
    RATE_LIMITED(429, RequestEffect.NONE),
    INTERNAL(500, RequestEffect.UNKNOWN),
    /** The feature is not enabled, or a member cannot read what this request would write. */
    NOT_SUPPORTED(501, RequestEffect.NONE),
    /** A queue is full. Sent with Retry-After. */
    OVERLOADED(503, RequestEffect.NONE),
    /** The node is starting or catching up. */
    NOT_READY(503, RequestEffect.NONE),
    DRAINING(503, RequestEffect.NONE),
    /** This node belongs to an old epoch of the cluster. Its data must be removed. */
    SUPERSEDED(503, RequestEffect.NONE),
    /** There is no leader, and nothing was proposed. */
    NO_LEADER(503, RequestEffect.NONE),
    /** The request was proposed, but its outcome is unknown. */
    OUTCOME_UNKNOWN(504, RequestEffect.UNKNOWN),
    /** A read, or a write that was not yet proposed, timed out without effect. */
    TIMEOUT(504, RequestEffect.NONE),
    /** The data disk has less free space than the reserve, so writes that need space are refused. */
    NO_SPACE(507, RequestEffect.NONE);

    private final int httpStatus;
    private final RequestEffect effect;

    ErrorCode(int httpStatus, RequestEffect effect) {
        this.httpStatus = httpStatus;
        this.effect = effect;
    }

    public int httpStatus() {
        return httpStatus;
    }

    public RequestEffect effect() {
        return effect;
    }
}
