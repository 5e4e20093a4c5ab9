package io.raftkv.api;

/** Every error of the agent, with its HTTP status and what it says about the effect of the request. */
public enum ErrorCode {
    BAD_REQUEST(400, Effect.NONE),
    UNAUTHENTICATED(401, Effect.NONE),
    FORBIDDEN(403, Effect.NONE),
    KEY_NOT_FOUND(404, Effect.NONE),
    NODE_NOT_FOUND(404, Effect.NONE),
    TOKEN_NOT_FOUND(404, Effect.NONE),
    UNKNOWN_PATH(404, Effect.NONE),
    METHOD_NOT_ALLOWED(405, Effect.NONE),
    /**
     * The request contradicts what the cluster knows: another address for a known id, a removed node, an emptied disk.
     */
    CONFLICT(409, Effect.NONE),
    /** The request would cost the cluster its quorum. */
    QUORUM_AT_RISK(409, Effect.NONE),
    /** Another operation holds the lease on changes to the cluster. */
    LEASE_HELD(409, Effect.NONE),
    /** The named lease is no longer valid: it expired, was released, or somebody took it over. */
    LEASE_LOST(409, Effect.NONE),
    /** The session has ended, never existed, or belongs to somebody else. */
    SESSION_LOST(409, Effect.NONE),
    /** The log of this node does not continue the named backup. Make a full backup instead. */
    NO_CONTINUATION(409, Effect.NONE),
    /** The changes after the revision that a watch names are not known here. Read the keys again. */
    COMPACTED(410, Effect.NONE),
    /** A condition (If-Match, If-None-Match, a batch condition) was not met. */
    CONDITION_FAILED(412, Effect.NONE),
    TOO_LARGE(413, Effect.NONE),
    /** The body is a form with files, or compressed: the value would be another one than the client means. */
    UNSUPPORTED_BODY(415, Effect.NONE),
    RATE_LIMITED(429, Effect.NONE),
    INTERNAL(500, Effect.UNKNOWN),
    /** A member runs a version that cannot read what this request would write. Finish the upgrade. */
    NOT_SUPPORTED(501, Effect.NONE),
    /** A queue is full. Sent with Retry-After. */
    OVERLOADED(503, Effect.NONE),
    /** The node is starting or catching up. */
    NOT_READY(503, Effect.NONE),
    DRAINING(503, Effect.NONE),
    /** This node belongs to an old epoch of the cluster. Its data must be removed. */
    SUPERSEDED(503, Effect.NONE),
    /** There is no leader, and nothing was proposed. */
    NO_LEADER(503, Effect.NONE),
    /** The request was proposed, but its outcome is unknown. */
    OUTCOME_UNKNOWN(504, Effect.UNKNOWN),
    /** No result in time, for a read or for a change that was not proposed yet: nothing happened. */
    TIMEOUT(504, Effect.NONE),
    /** The data disk has less free space than the reserve, so writes that need space are refused. */
    NO_SPACE(507, Effect.NONE);

    private final int httpStatus;
    private final Effect effect;

    ErrorCode(int httpStatus, Effect effect) {
        this.httpStatus = httpStatus;
        this.effect = effect;
    }

    public int httpStatus() {
        return httpStatus;
    }

    public Effect effect() {
        return effect;
    }

    /** What an error tells a client about the effect of its request. */
    public enum Effect {
        /** The request changed nothing. It can be repeated. */
        NONE,
        /** The request may have taken effect, or may still do so. If it is repeated, it may happen twice. */
        UNKNOWN
    }
}
