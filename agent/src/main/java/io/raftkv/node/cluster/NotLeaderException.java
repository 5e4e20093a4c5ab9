package io.raftkv.node.cluster;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import java.util.Optional;

/**
 * Signals that this node is not the leader and that nothing was proposed. The caller forwards the request to the
 * leader, if one is known.
 */
public final class NotLeaderException extends ApiException {
    private static final long serialVersionUID = 1L;

    private final transient Optional<String> leaderHttp;

    public NotLeaderException(Optional<String> leaderHttp) {
        super(ErrorCode.NO_LEADER, "no leader: this node is not the leader, and nothing was written");
        this.leaderHttp = leaderHttp;
    }

    /** Skips the unused stack trace, because every forwarded request creates this exception. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }

    /** Returns the leader's base URL, if known. */
    public Optional<String> leaderHttp() {
        return leaderHttp;
    }
}
