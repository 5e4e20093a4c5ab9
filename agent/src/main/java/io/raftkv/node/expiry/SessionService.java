package io.raftkv.node.expiry;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.auth.CallerKind;
import io.raftkv.command.Mutation;
import io.raftkv.command.SessionOptions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Manages sessions and admits writes of expiring keys. Futures fail with {@link ApiException}, or with
 * {@code NotLeaderException} if the request must go to another node.
 *
 * <p>A session is owned by the caller name that opened it. Other callers see it as lost, unless they have the role for
 * all keys. Any caller may use a session opened without credentials, so that sessions survive the migration to a
 * secured cluster.
 */
public interface SessionService {
    default CompletableFuture<ActiveSession> open(Caller caller, Duration ttl, String name) {
        return open(caller, ttl, name, null);
    }

    /** @param options may be given only once the Consul API is enabled */
    CompletableFuture<ActiveSession> open(Caller caller, Duration ttl, String name, SessionOptions options);

    /** Returns those of the sessions that are active and that the caller may use for locks. */
    CompletableFuture<Set<Long>> usable(Caller caller, Set<Long> ids);

    /** Renews the session for at least its TTL, measured from just before this call. */
    CompletableFuture<ActiveSession> renew(Caller caller, long id);

    /** Closes the session. Completes when all its keys are deleted. */
    CompletableFuture<?> close(Caller caller, long id);

    /** @param maxKeys the maximum number of keys to return, in key order */
    CompletableFuture<SessionWithKeys> describe(Caller caller, long id, int maxKeys);

    /** Lists the sessions visible to the caller, ordered by ID. */
    CompletableFuture<List<ActiveSession>> list(Caller caller, long after, int limit);

    /** Completes when the mutations, some of which have a TTL or session, may be proposed for the caller. */
    CompletableFuture<?> admit(Caller caller, List<Mutation> mutations);

    /** Returns the time until a key with the given deadline expires. */
    long millisUntil(long deadline);

    /** Returns this node's statistics since startup. */
    SessionStats stats();

    static ApiException lost(long id) {
        return new ApiException(
                ErrorCode.SESSION_LOST,
                "session " + id
                        + " has ended or belongs to another client, so you do not hold its keys or locks. Open a"
                        + " new session");
    }

    /** Checks whether the caller may use a session that belongs to {@code owner}. */
    static boolean canAccess(Caller caller, Role role, String owner) {
        return caller.hasRole(role) || owner.isEmpty() || owner.equals(ownerName(caller));
    }

    static String ownerName(Caller caller) {
        return caller.kind() == CallerKind.TOKEN || caller.kind() == CallerKind.JWT ? caller.name() : "";
    }
}
