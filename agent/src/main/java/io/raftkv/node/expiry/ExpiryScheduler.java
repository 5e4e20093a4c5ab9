package io.raftkv.node.expiry;

import io.raftkv.api.ApiException;
import io.raftkv.command.Command;
import io.raftkv.command.CommandResult;
import io.raftkv.util.DaemonThreads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the service clock on, and ends the sessions and keys that are due. It has a thread of its own, because that of the
 * leader's other duties may be busy for a minute. The thread is started by the first thing that can end, and nothing wakes it
 * while there is none.
 */
public final class ExpiryScheduler implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ExpiryScheduler.class);

    static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    /** The clock goes into the log this often while keys have deadlines: so much of it may be lost with the leader. */
    static final long TICK_MILLIS = 10_000;

    private static final int SESSIONS_AT_ONCE = 100;
    /** It rests this many times as long as ending took, so that clients keep most of the write capacity. */
    private static final int REST_FACTOR = 2;

    private final ExpiryState deadlines;
    private final LeaderOperations node;
    private final LongSupplier nanoClock;
    private final LongAdder endedSessions = new LongAdder();
    private final LongAdder expiredKeys = new LongAdder();
    private final Thread thread = DaemonThreads.of("raftkv-expiry", this::run);
    private volatile long backlogMillis;
    private volatile boolean idle = true;
    private volatile boolean closed;
    private boolean started;
    private String lastFailure = "";

    public ExpiryScheduler(ExpiryState deadlines, LeaderOperations node, LongSupplier nanoClock) {
        this.deadlines = deadlines;
        this.node = node;
        this.nanoClock = nanoClock;
    }

    /** Without this call nothing ever ends, and the keys stay as a backup has them. */
    public void start() {
        deadlines.onNews(this::wake);
        wake();
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    long endedSessions() {
        return endedSessions.sum();
    }

    long expiredKeys() {
        return expiredKeys.sum();
    }

    long backlogMillis() {
        return deadlines.clock.term() == 0 ? 0 : backlogMillis;
    }

    private void wake() {
        if (idle && deadlines.needLooks()) {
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
            idle = true; // before the look, or news in between would wake nobody
            if (deadlines.needLooks()) {
                idle = false;
                LockSupport.parkNanos(this, turn());
            } else {
                LockSupport.park(this);
            }
        }
    }

    /** Does what is due, or a part of it, and waits for the outcome. @return how many nanoseconds to rest */
    long turn() {
        long term = deadlines.clock.term();
        if (node.refusal().isPresent()) {
            return LOOK_NANOS; // who cannot renew must not lose time
        }
        try {
            node.confirm(term).join();
            long nowMillis = deadlines.clock.confirm(term);
            long begun = nanoClock.getAsLong();
            boolean moreSessions = endSessions(term, nowMillis);
            boolean moreKeys = expireKeys(nowMillis);
            if (nowMillis - deadlines.storedMillis() >= TICK_MILLIS && deadlines.keys.isAny()) {
                node.submit(Command.Expire.TICK).join();
            }
            lastFailure = "";
            return moreSessions || moreKeys
                    ? Math.min(LOOK_NANOS, REST_FACTOR * (nanoClock.getAsLong() - begun))
                    : LOOK_NANOS;
        } catch (RuntimeException failure) {
            failed(failure instanceof CompletionException ? failure.getCause() : failure);
            return LOOK_NANOS;
        }
    }

    /** @return whether more may be due */
    private boolean endSessions(long term, long nowMillis) {
        List<CompletableFuture<Boolean>> ends = deadlines.sessions.due(term, nowMillis, SESSIONS_AT_ONCE).stream()
                .map(id -> end(id, term))
                .toList();
        boolean more = ends.size() == SESSIONS_AT_ONCE;
        for (CompletableFuture<Boolean> keysLeft : ends) {
            more |= keysLeft.join();
        }
        return more;
    }

    /** Of a session that was found due in this term. @return whether it has keys left */
    CompletableFuture<Boolean> end(long id, long term) {
        return node.submit(new Command.EndSession(id, term)).thenApply(result -> {
            if (result instanceof CommandResult.SessionEnded ended) {
                endedSessions.add(ended.whole() ? 1 : 0);
                return !ended.whole();
            }
            return false;
        });
    }

    /** @return whether more may be due */
    private boolean expireKeys(long nowMillis) {
        ExpiredKeyBatch due = deadlines.keys.first(nowMillis);
        backlogMillis = due.lateMillis(nowMillis);
        if (due.keys().isEmpty()) {
            return false;
        }
        CommandResult result = node.submit(new Command.Expire(due.keys())).join();
        expiredKeys.add(((CommandResult.Expired) result).keys());
        return due.isFull();
    }

    /** An election is no news, and a lasting failure is logged once. */
    private void failed(Throwable cause) {
        if (cause instanceof ApiException) {
            log.debug("expiry postponed reason=\"{}\"", cause.getMessage());
        } else if (!cause.toString().equals(lastFailure)) {
            lastFailure = cause.toString();
            log.warn("expiry failed, will retry error={}", lastFailure);
        }
    }
}
