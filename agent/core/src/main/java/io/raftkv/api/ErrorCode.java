package io.raftkv.api;

/** Every error of the agent, with its HTTP status and what it says about the effect of the request. */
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
     * The request contradicts what the cluster knows: another address for a known id, a removed node, an emptied disk.
     */
    CONFLICT(409, RequestEffect.NONE),
    /** The request would cost the cluster its quorum. */
    QUORUM_AT_RISK(409, RequestEffect.NONE),
    /** Another operation holds the lease on changes to the cluster. */
    LEASE_HELD(409, RequestEffect.NONE),
    /** The named lease is no longer valid: it expired, was released, or somebody took it over. */
    LEASE_LOST(409, RequestEffect.NONE),
    /** The session has ended, never existed, or belongs to somebody else. */
    SESSION_LOST(409, RequestEffect.NONE),
    /** The log of this node does not continue the named backup. Make a full backup instead. */
    NO_CONTINUATION(409, RequestEffect.NONE),
    /** The changes after the revision that a watch names are not known here. Read the keys again. */
    COMPACTED(410, RequestEffect.NONE),
    /** A condition (If-Match, If-None-Match, a batch condition) was not met. */
    CONDITION_FAILED(412, RequestEffect.NONE),
    TOO_LARGE(413, RequestEffect.NONE),
    /** The body is a form with files, or compressed: the value would be another one than the client means. */
    UNSUPPORTED_BODY(415, RequestEffect.NONE),
    RATE_LIMITED(429, RequestEffect.NONE),
    INTERNAL(500, RequestEffect.UNKNOWN),
    /** A member runs a version that cannot read what this request would write. Finish the upgrade. */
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
    /** No result in time, for a read or for a change that was not proposed yet: nothing happened. */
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
