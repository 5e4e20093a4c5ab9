package io.raftkv.node.expiry;

import io.raftkv.api.ApiException;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.util.DaemonThreads;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances the service clock and expires the sessions and keys that are due. Runs on a dedicated thread, because the
 * leader's task thread may be busy for a minute. The thread starts with the first session or key that can expire, and
 * stays parked while there is none.
 */
public final class ExpiryScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryScheduler.class);

    static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /**
     * The interval at which the clock is written to the log while keys have deadlines. A failover can lose this much
     * clock time.
     */
    static final long TICK_MILLIS = 10_000;

    private static final int SESSION_BATCH_SIZE = 100;
    /** The ratio of pause time to expiry work, so that clients keep most of the write capacity. */
    private static final int PAUSE_FACTOR = 2;

    private final ExpiryTracker expiryState;
    private final LeaderOperations node;
    private final LongSupplier nanoClock;
    private final LongAdder expiredSessions = new LongAdder();
    private final LongAdder expiredKeys = new LongAdder();
    private final Thread thread = DaemonThreads.create("raftkv-expiry", this::run);
    private volatile long backlogMillis;
    private volatile boolean idle = true;
    private volatile boolean closed;
    private boolean started;
    private String lastFailure = "";

    public ExpiryScheduler(ExpiryTracker expiryState, LeaderOperations node, LongSupplier nanoClock) {
        this.expiryState = expiryState;
        this.node = node;
        this.nanoClock = nanoClock;
    }

    /** Enables expiry. Without this call nothing expires, and keys stay as they are in a backup. */
    public void start() {
        expiryState.onChange(this::wake);
        wake();
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    long expiredSessions() {
        return expiredSessions.sum();
    }

    long expiredKeys() {
        return expiredKeys.sum();
    }

    long backlogMillis() {
        return expiryState.clock.term() == 0 ? 0 : backlogMillis;
    }

    private void wake() {
        if (idle && expiryState.needsExpiryChecks()) {
            synchronized (this) {
                if (!started) {
                    started = true;
                    thread.start();
                }
            }
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        while (!closed) {
            idle = true; // set before the check to avoid a lost wakeup
            if (expiryState.needsExpiryChecks()) {
                idle = false;
                LockSupport.parkNanos(this, runOnce());
            } else {
                LockSupport.park(this);
            }
        }
    }

    /**
     * Expires some or all of the due sessions and keys, and waits for the result.
     *
     * @return the nanoseconds to pause before the next run
     */
    long runOnce() {
        long term = expiryState.clock.term();
        if (node.rejection().isPresent()) {
            return CHECK_INTERVAL_NANOS; // TTLs must not run down while clients cannot renew
        }
        try {
            node.confirmLeadership(term).join();
            long nowMillis = expiryState.clock.confirm(term);
            long startNanos = nanoClock.getAsLong();
            boolean moreSessions = expireSessions(term, nowMillis);
            boolean moreKeys = expireKeys(nowMillis);
            Optional<Command.Prune> prune = expiryState.pruner.next(nowMillis);
            prune.ifPresent(command -> node.submit(command).join());
            Optional<Command> pruneHistory = expiryState
                    .revisions()
                    .next(System.currentTimeMillis(), node.diskSpaceError().isPresent());
            pruneHistory.ifPresent(command -> node.submit(command).join());
            if (nowMillis - expiryState.storedMillis() >= TICK_MILLIS && expiryState.keys.hasDeadlines()) {
                node.submit(Command.Expire.TICK).join();
            }
            lastFailure = "";
            return moreSessions || moreKeys || prune.isPresent() || pruneHistory.isPresent()
                    ? Math.min(CHECK_INTERVAL_NANOS, PAUSE_FACTOR * (nanoClock.getAsLong() - startNanos))
                    : CHECK_INTERVAL_NANOS;
        } catch (RuntimeException failure) {
            logFailure(failure instanceof CompletionException ? failure.getCause() : failure);
            return CHECK_INTERVAL_NANOS;
        }
    }

    /** @return whether more may be due */
    private boolean expireSessions(long term, long nowMillis) {
        List<CompletableFuture<Boolean>> ends = expiryState.sessions.due(term, nowMillis, SESSION_BATCH_SIZE).stream()
                .map(id -> expireSession(id, term))
                .toList();
        boolean more = ends.size() == SESSION_BATCH_SIZE;
        for (CompletableFuture<Boolean> keysLeft : ends) {
            more |= keysLeft.join();
        }
        return more;
    }

    /**
     * Expires a session that was found due in the given term.
     *
     * @return whether the session has keys left
     */
    CompletableFuture<Boolean> expireSession(long id, long term) {
        return node.submit(new Command.EndSession(id, term)).thenApply(result -> {
            if (result instanceof CommandResult.SessionEnded ended) {
                expiredSessions.add(ended.whole() ? 1 : 0);
                return !ended.whole();
            }
            return false;
        });
    }

    /** @return whether more may be due */
    private boolean expireKeys(long nowMillis) {
        ExpiredKeyBatch expiredKeyBatch =
                expiryState.keys.earliest(nowMillis, expiryState.revisions().isEnabled());
        backlogMillis = expiredKeyBatch.overdueMillis(nowMillis);
        if (expiredKeyBatch.keys().isEmpty()) {
            return false;
        }
        CommandResult result =
                node.submit(new Command.Expire(expiredKeyBatch.keys())).join();
        expiredKeys.add(((CommandResult.Expired) result).keys());
        return expiredKeyBatch.isFull();
    }

    /** Logs a persistent failure once. Expected failures, such as an election, are logged at debug level. */
    private void logFailure(Throwable cause) {
        if (cause instanceof ApiException) {
            LOG.debug("expiry postponed reason=\"{}\"", cause.getMessage());
        } else if (!cause.toString().equals(lastFailure)) {
            lastFailure = cause.toString();
            LOG.warn("expiry failed, will retry error={}", lastFailure);
        }
    }
}
