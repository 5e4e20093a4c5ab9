package io.raftkv.node.expiry;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.usage.LimitKind;
import io.raftkv.auth.Caller;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.command.ExpiryPolicy;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.command.SessionOptions;
import io.raftkv.limit.Client;
import io.raftkv.limit.LimitLog;
import io.raftkv.statemachine.ExpiryKind;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.KeySpaceReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Implements {@link SessionService} on a running node. A renewal is kept only in the leader's memory and is
 * acknowledged after a ReadIndex round. A deposed leader therefore confirms no renewals, and the full TTL that its
 * successor grants every session covers all confirmed renewals.
 */
public final class RaftSessionService implements SessionService {
    /** Limited because every node keeps all sessions in memory. */
    static final int MAX_SESSIONS = 100_000;

    private final ExpiryTracker expiryState;
    private final LeaderOperations node;
    private final ExpiryScheduler expiry;
    private final KeySpaceReader state;
    private final Function<Client, Executor> scanners;
    private final LimitLog limitLog;
    private final Counters counters;

    private record Counters(LongAdder renewed, LongAdder lost, LongAdder closed) {}

    /** @param scanners runs a client's slow reads, within its share of the queue */
    public RaftSessionService(
            ExpiryTracker expiryState,
            LeaderOperations node,
            ExpiryScheduler expiry,
            KeySpaceReader state,
            Function<Client, Executor> scanners,
            LimitLog limitLog) {
        this(
                expiryState,
                node,
                expiry,
                state,
                scanners,
                limitLog,
                new Counters(new LongAdder(), new LongAdder(), new LongAdder()));
    }

    private RaftSessionService(
            ExpiryTracker expiryState,
            LeaderOperations node,
            ExpiryScheduler expiry,
            KeySpaceReader state,
            Function<Client, Executor> scanners,
            LimitLog limitLog,
            Counters counters) {
        this.counters = counters;
        this.expiryState = expiryState;
        this.node = node;
        this.expiry = expiry;
        this.state = state;
        this.scanners = scanners;
        this.limitLog = limitLog;
    }

    @Override
    public CompletableFuture<ActiveSession> open(Caller caller, Duration ttl, String name, SessionOptions options) {
        String by = SessionService.ownerName(caller);
        Command open = new Command.OpenSession(ttl.toMillis(), Bytes.utf8(name), Bytes.utf8(by), options);
        return unlessRejected(
                        node.rejection().or(node::diskSpaceError).or(this::checkSessionLimit), () -> node.submit(open))
                .thenApply(result -> new ActiveSession(
                        ((CommandResult.SessionOpened) result).id(),
                        name,
                        by,
                        ttl.toMillis(),
                        ttl.toMillis(),
                        options));
    }

    /** Returns a service with the same sessions and statistics that admits requests by other rules. */
    public SessionService admittedBy(LeaderOperations other) {
        return new RaftSessionService(expiryState, other, expiry, state, scanners, limitLog, counters);
    }

    @Override
    public CompletableFuture<Set<Long>> usable(Caller caller, Set<Long> ids) {
        Predicate<Long> isUsable = id -> find(caller, Role.WRITE, id).isPresent();
        return ids.stream().allMatch(isUsable)
                ? CompletableFuture.completedFuture(ids)
                : confirmLeadership()
                        .thenApply(term -> ids.stream().filter(isUsable).collect(Collectors.toSet()));
    }

    private Optional<ApiException> checkSessionLimit() {
        if (expiryState.sessions.size() < MAX_SESSIONS) {
            return Optional.empty();
        }
        limitLog.recordRejection(LimitKind.SESSIONS, MAX_SESSIONS, expiryState.sessions::topOwner);
        return Optional.of(new ApiException(
                ErrorCode.OVERLOADED,
                "the limit of " + MAX_SESSIONS
                        + " sessions has been reached: attach several keys to one session, or give them a"
                        + " TTL"));
    }

    @Override
    public CompletableFuture<ActiveSession> renew(Caller caller, long id) {
        return confirmLeadership().thenCompose(term -> {
            Optional<ActiveSession> session = find(caller, Role.WRITE, id);
            if (session.isEmpty()) {
                counters.lost().increment();
                throw SessionService.lost(id);
            }
            if (expiryState.sessions.renew(id, term)) {
                counters.renewed().increment();
                return CompletableFuture.completedFuture(session.get());
            }
            // The expiry may already be in the log, or may never get there. Settle it and report the outcome to the
            // client.
            return expiry.expireSession(id, term).thenCompose(ended -> renew(caller, id));
        });
    }

    @Override
    public CompletableFuture<?> close(Caller caller, long id) {
        return confirmLeadership().thenCompose(term -> {
            if (require(caller, Role.WRITE, id).by().isEmpty() && !caller.hasRole(Role.WRITE)) {
                throw new ApiException(
                        ErrorCode.FORBIDDEN,
                        "session " + id + " was opened without credentials, and may have keys that this token may not"
                                + " write: stop renewing it instead");
            }
            return closeFully(id).thenRun(counters.closed()::increment);
        });
    }

    private CompletableFuture<Void> closeFully(long id) {
        return node.submit(new Command.EndSession(id, 0))
                .thenCompose(result -> result instanceof CommandResult.SessionEnded ended && !ended.whole()
                        ? closeFully(id).exceptionallyCompose(failure -> partlyClosed(id))
                        : CompletableFuture.completedFuture(null));
    }

    /** Replaces a later log entry's error, which would claim that the request had no effect. */
    private static CompletableFuture<Void> partlyClosed(long id) {
        return CompletableFuture.failedFuture(new ApiException(
                ErrorCode.OUTCOME_UNKNOWN,
                "session " + id + " has ended, but some of its keys may remain until the leader removes them"));
    }

    @Override
    public CompletableFuture<SessionWithKeys> describe(Caller caller, long id, int maxKeys) {
        return confirmLeadership()
                .thenApplyAsync(
                        term -> {
                            ActiveSession session = require(caller, Role.READ, id);
                            List<Bytes> keys = new ArrayList<>();
                            state.scan(
                                    KeyNamespace.SYSTEM,
                                    KeyExpiry.withSession(id).indexRange(),
                                    false,
                                    (entry, value) -> {
                                        keys.add(ExpiryKind.SESSION.keyOf(entry));
                                        return keys.size() < maxKeys;
                                    });
                            return new SessionWithKeys(session, keys);
                        },
                        scannerOf(caller));
    }

    @Override
    public CompletableFuture<List<ActiveSession>> list(Caller caller, long after, int limit) {
        return confirmLeadership()
                .thenApplyAsync(
                        term -> expiryState.sessions.list(
                                after, limit, session -> SessionService.canAccess(caller, Role.READ, session.by())),
                        scannerOf(caller));
    }

    private Executor scannerOf(Caller caller) {
        return scanners.apply(Client.ofToken(caller.name()));
    }

    /** Checks session ownership, which never changes. The state machine checks whether the session is still alive. */
    @Override
    public CompletableFuture<?> admit(Caller caller, List<Mutation> mutations) {
        Set<Long> ids = new HashSet<>();
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Put put && put.expiry() instanceof ExpiryPolicy.Session session) {
                ids.add(session.id());
            }
        }
        return unlessRejected(node.rejection(), () -> requireAll(caller, ids));
    }

    /** Confirms leadership before rejecting an unknown session, because a new leader may not have applied it yet. */
    private CompletableFuture<Void> requireAll(Caller caller, Set<Long> ids) {
        return ids.stream().allMatch(id -> find(caller, Role.WRITE, id).isPresent())
                ? CompletableFuture.completedFuture(null)
                : confirmLeadership().thenRun(() -> ids.forEach(id -> require(caller, Role.WRITE, id)));
    }

    @Override
    public long millisUntil(long deadline) {
        return Math.max(0, deadline - expiryState.nowMillis());
    }

    @Override
    public SessionStats stats() {
        return new SessionStats(
                expiryState.sessions.size(),
                counters.renewed().sum(),
                counters.lost().sum(),
                counters.closed().sum(),
                expiry.expiredSessions(),
                expiry.expiredKeys(),
                expiry.backlogMillis());
    }

    /** @return the term in which this node is the leader */
    private CompletableFuture<Long> confirmLeadership() {
        long term = expiryState.clock.term();
        return unlessRejected(
                node.rejection(), () -> node.confirmLeadership(term).thenApply(led -> term));
    }

    private ActiveSession require(Caller caller, Role role, long id) {
        return find(caller, role, id).orElseThrow(() -> SessionService.lost(id));
    }

    private Optional<ActiveSession> find(Caller caller, Role role, long id) {
        return expiryState.sessions.find(id).filter(session -> SessionService.canAccess(caller, role, session.by()));
    }

    private static <T> CompletableFuture<T> unlessRejected(
            Optional<ApiException> rejection, Supplier<CompletableFuture<T>> request) {
        return rejection
                .<CompletableFuture<T>>map(CompletableFuture::failedFuture)
                .orElseGet(request);
    }
}
