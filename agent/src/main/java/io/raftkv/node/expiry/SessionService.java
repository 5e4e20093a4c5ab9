package io.raftkv.node.expiry;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.auth.Caller;
import io.raftkv.command.Mutation;
import io.raftkv.node.write.RequestTrace;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sessions, and what writes of keys with a lifetime need. Futures fail with {@link ApiException}, or with {@code
 * NotLeaderException} when the request must go to another node.
 *
 * <p>A session belongs to the name that opened it. To others it is lost, unless they have the role for all keys. One that was
 * opened without credentials may be used by all, so that sessions outlive the closing of a cluster.
 */
public interface SessionService {
    /** @param trace is told if this was the first use in the cluster; so is that of {@link #admit} */
    CompletableFuture<ActiveSession> open(Caller caller, Duration ttl, String name, RequestTrace trace);

    /** The session then lives for at least its time to live, counted from before this call. */
    CompletableFuture<ActiveSession> renew(Caller caller, long id);

    /** Completes when it has ended and all its keys are gone. */
    CompletableFuture<?> close(Caller caller, long id);

    /** @param maxKeys of its keys, the first in their order */
    CompletableFuture<SessionWithKeys> describe(Caller caller, long id, int maxKeys);

    /** Those that the caller may see, by their ids. */
    CompletableFuture<List<ActiveSession>> list(Caller caller, long after, int limit);

    /** Completes when these mutations, of which some have a lifetime, may be proposed for this caller. */
    CompletableFuture<?> admit(Caller caller, List<Mutation> mutations, RequestTrace trace);

    /** Until a key with this deadline expires. */
    long millisUntil(long deadline);

    /** What this node has done since it started. */
    SessionStats stats();

    static ApiException lost(long id) {
        return new ApiException(
                ErrorCode.SESSION_LOST,
                "session " + id
                        + " has ended or belongs to another client, so you do not hold its keys or locks. Open a"
                        + " new session");
    }
}
