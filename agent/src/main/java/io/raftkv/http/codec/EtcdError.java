package io.raftkv.http.codec;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;

/** The errors that etcd clients recognize by their exact text. */
public enum EtcdError {
    EMPTY_KEY(ErrorCode.BAD_REQUEST, GrpcCode.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(ErrorCode.KEY_NOT_FOUND, GrpcCode.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(ErrorCode.BAD_REQUEST, GrpcCode.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(ErrorCode.BAD_REQUEST, GrpcCode.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPERATIONS(ErrorCode.TOO_LARGE, GrpcCode.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(ErrorCode.BAD_REQUEST, GrpcCode.INVALID_ARGUMENT, "duplicate key given in txn request"),
    INVALID_SORT(ErrorCode.BAD_REQUEST, GrpcCode.INVALID_ARGUMENT, "invalid sort option"),
    REQUEST_TOO_LARGE(ErrorCode.TOO_LARGE, GrpcCode.INVALID_ARGUMENT, "request is too large"),
    COMPACTED(ErrorCode.COMPACTED, GrpcCode.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(ErrorCode.BAD_REQUEST, GrpcCode.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    NO_SPACE(ErrorCode.NO_SPACE, GrpcCode.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    LEASE_NOT_FOUND(ErrorCode.SESSION_LOST, GrpcCode.NOT_FOUND, "requested lease not found"),
    LEASE_TTL_TOO_LARGE(ErrorCode.BAD_REQUEST, GrpcCode.OUT_OF_RANGE, "too large lease TTL"),
    TOO_MANY_REQUESTS(ErrorCode.OVERLOADED, GrpcCode.RESOURCE_EXHAUSTED, "too many requests"),
    NO_USER(ErrorCode.UNAUTHENTICATED, GrpcCode.INVALID_ARGUMENT, "user name is empty"),
    AUTHENTICATION_FAILED(
            ErrorCode.UNAUTHENTICATED, GrpcCode.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
    AUTHENTICATION_DISABLED(ErrorCode.CONFLICT, GrpcCode.FAILED_PRECONDITION, "authentication is not enabled"),
    INVALID_TOKEN(ErrorCode.UNAUTHENTICATED, GrpcCode.UNAUTHENTICATED, "invalid auth token"),
    PERMISSION_DENIED(ErrorCode.FORBIDDEN, GrpcCode.PERMISSION_DENIED, "permission denied"),
    NO_LEADER(ErrorCode.NO_LEADER, GrpcCode.UNAVAILABLE, "no leader"),
    TIMEOUT(ErrorCode.TIMEOUT, GrpcCode.UNAVAILABLE, "request timed out"),
    LOCK_LOST("mutex: session is expired"),
    NOT_ELECTED("election: not leader"),
    NOBODY_ELECTED("election: no leader"),
    LEADER_KEY_MISSING("\"leader\" field must be provided");

    private final ErrorCode nativeCode;
    private final GrpcCode code;
    private final String message;

    EtcdError(ErrorCode nativeCode, GrpcCode code, String text) {
        this.nativeCode = nativeCode;
        this.code = code;
        this.message = "etcdserver: " + text;
    }

    /** etcd passes on the errors of its lock and election services without a code or prefix. */
    EtcdError(String message) {
        this.nativeCode = ErrorCode.CONFLICT;
        this.code = GrpcCode.UNKNOWN;
        this.message = message;
    }

    /** Returns an exception that reaches the client as this error, even through a follower. */
    public ApiException exception() {
        return new ApiException(nativeCode, message);
    }

    public GrpcStatus status() {
        return new GrpcStatus(code, message);
    }

    /** Translates a native error. Where etcd has no equivalent, the native message remains, with its remedy. */
    public static GrpcStatus translate(ErrorCode code, String message) {
        for (EtcdError known : values()) {
            if (known.message.equals(message)) {
                return known.status();
            }
        }
        return switch (code) {
            case BAD_REQUEST, UNSUPPORTED_BODY, TOO_LARGE -> new GrpcStatus(GrpcCode.INVALID_ARGUMENT, message);
            case UNKNOWN_PATH ->
                new GrpcStatus(GrpcCode.UNIMPLEMENTED, "RaftKV does not offer this RPC; see etcd-api.md");
            case METHOD_NOT_ALLOWED -> new GrpcStatus(GrpcCode.UNIMPLEMENTED, message);
            case UNAUTHENTICATED -> INVALID_TOKEN.status();
            case FORBIDDEN -> PERMISSION_DENIED.status();
            case COMPACTED -> COMPACTED.status();
            case SESSION_LOST -> LEASE_NOT_FOUND.status();
            case NO_SPACE -> NO_SPACE.status();
            case OVERLOADED, RATE_LIMITED -> TOO_MANY_REQUESTS.status();
            case NO_LEADER -> NO_LEADER.status();
            case TIMEOUT, OUTCOME_UNKNOWN -> TIMEOUT.status();
            case NOT_READY, DRAINING, SUPERSEDED -> new GrpcStatus(GrpcCode.UNAVAILABLE, message);
            case INTERNAL -> new GrpcStatus(GrpcCode.INTERNAL, message);
            default -> new GrpcStatus(GrpcCode.FAILED_PRECONDITION, message);
        };
    }
}
