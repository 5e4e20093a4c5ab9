package io.raftkv.http.endpoint;

import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthException;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyRange;
import io.raftkv.http.Exchange;
import io.raftkv.http.RetryableConditionalWrite;
import io.raftkv.limit.Client;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.watch.EncodedWatchResponse;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import io.raftkv.node.write.RequestTrace;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.eclipse.jetty.http.HttpHeader;

/**
 * Queues lock requests: {@code PUT /keys/{key}?wait=} with {@code If-None-Match: *}. Requests for a key queue on the
 * node that received them. Only the first waiter watches the key and attempts its write after a deletion, which avoids
 * a thundering herd.
 *
 * <p>The queues are not replicated, because a dead waiter in the log would block all others. Nodes therefore compete
 * with each other for a lock.
 */
final class LockWaitQueue {
    private static final int SAVED_POSITIONS_MAX = 1024;
    private static final Comparator<Waiter> ORDER =
            Comparator.<Waiter>comparingLong(waiter -> waiter.position).thenComparingLong(waiter -> waiter.arrival);

    private final AuthorizingKvService kv;
    private final WatchWriteScheduler writeScheduler;
    /** The total number of waiters is bounded by {@code watch.max_streams}. */
    private final Map<Bytes, Set<Waiter>> queues = new HashMap<>();
    /**
     * The queue positions of recently timed-out requests. Clients repeat short waits, because proxies cut off long
     * ones.
     */
    private final Map<Contender, Long> savedPositions = new LinkedHashMap<>();

    private long arrivals;

    private record Contender(Bytes key, long session) {}

    LockWaitQueue(AuthorizingKvService kv, WatchWriteScheduler writeScheduler) {
        this.kv = kv;
        this.writeScheduler = writeScheduler;
    }

    /** @param write attempts the write once, like a request without {@code wait} */
    void add(Exchange exchange, Bytes key, Duration timeout, Runnable write) {
        Waiter waiter = new Waiter(exchange, key, timeout, write, kv.watchedRevision());
        exchange.setWaitingWrite(waiter);
        synchronized (this) {
            waiter.arrival = arrivals++;
            waiter.position = waiter.contender.map(savedPositions::remove).orElse(waiter.arrival);
            queues.computeIfAbsent(key, first -> new TreeSet<>(ORDER)).add(waiter);
        }
        exchange.onClientInput(() -> waiter.handleEvent(() -> waiter.abandoned = true));
        waiter.handleEvent(() -> {});
    }

    private synchronized boolean isFirst(Waiter waiter) {
        Set<Waiter> queue = queues.get(waiter.key);
        return queue != null && queue.iterator().next() == waiter;
    }

    private synchronized void savePosition(Waiter waiter) {
        waiter.contender.ifPresent(contender -> savedPositions.put(contender, waiter.position));
        if (savedPositions.size() > SAVED_POSITIONS_MAX) {
            savedPositions.remove(savedPositions.keySet().iterator().next());
        }
    }

    private synchronized void remove(Waiter waiter) {
        if (waiter.grantedRevision().isPresent()) {
            waiter.contender.ifPresent(savedPositions::remove);
        }
        boolean wasFirst = isFirst(waiter);
        Set<Waiter> queue = queues.get(waiter.key);
        queue.remove(waiter);
        if (queue.isEmpty()) {
            queues.remove(waiter.key);
        } else if (wasFirst) {
            queue.iterator().next().becomeFirst(waiter.grantedRevision());
        }
    }

    /**
     * A queued lock request. All callbacks run on the connection's selector thread, to which the mutable state is
     * confined.
     */
    private final class Waiter implements RetryableConditionalWrite, WatchSink {
        private final Exchange exchange;
        private final Bytes key;
        private final long deadlineNanos;
        private final Runnable write;
        /** Empty for a request without a session. */
        private final Optional<Contender> contender;

        // Both are set once, before the waiter is enqueued.
        private long arrival;
        private long position;
        /** The key was last checked at this revision or later. */
        private long checkedRevision;

        private WatchSubscription activeWatch;
        /** True while a read or write is in progress. */
        private boolean busy;

        private boolean abandoned;
        /** True if the current write is the final attempt, whose result is always returned to the client. */
        private volatile boolean finalAttempt;

        Waiter(Exchange exchange, Bytes key, Duration timeout, Runnable write, long checkedRevision) {
            this.exchange = exchange;
            this.key = key;
            this.deadlineNanos = exchange.startNanos() + timeout.toNanos();
            this.write = write;
            this.contender =
                    ExpiryParameterParser.session(exchange.parameters()).map(session -> new Contender(key, session));
            this.checkedRevision = checkedRevision;
        }

        /** Applies an event and then determines the next step. */
        void handleEvent(Runnable event) {
            runOnSelector(() -> {
                event.run();
                if (!busy) {
                    proceed(this::checkKey);
                }
            });
        }

        /**
         * Called when this waiter reaches the head of the queue.
         *
         * @param grantedRevision the revision at which its predecessor acquired the key, if it did
         */
        void becomeFirst(OptionalLong grantedRevision) {
            runOnSelector(() -> {
                if (!busy) {
                    // A follower may not have applied that revision yet, so a read would find the key free.
                    grantedRevision.ifPresent(revision -> checkedRevision = revision);
                    proceed(grantedRevision.isPresent() ? this::watchKey : this::checkKey);
                }
            });
        }

        OptionalLong grantedRevision() {
            return exchange.response().status() == 201
                    ? OptionalLong.of(Long.parseLong(
                            exchange.response().header(HttpHeader.ETAG).replace("\"", "")))
                    : OptionalLong.empty();
        }

        private void runOnSelector(Runnable task) {
            writeScheduler.execute(exchange, () -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    exchange.rerouteOrFail(e);
                }
            });
        }

        /** Runs the step unless the wait must end. */
        private void proceed(Runnable step) {
            busy = false;
            stopWatching();
            if (exchange.hasResponded()) {
                return;
            }
            if (abandoned) {
                // The client has probably disconnected and must not become the lock holder.
                exchange.error(ErrorCode.TIMEOUT, "the client stopped waiting: nothing was written", null);
            } else if (!exchange.isStillAuthorized()) {
                exchange.error(ErrorCode.UNAUTHENTICATED, AuthException.INVALID_TOKEN, null);
            } else if (deadlineNanos - System.nanoTime() <= 0) {
                finalAttempt = true;
                savePosition(this);
                write();
            } else {
                step.run();
            }
        }

        /**
         * Checks whether the key is free. A stale read suffices, because the watch delivers missed changes and the
         * leader checks the condition.
         */
        private void checkKey() {
            checkedRevision = kv.watchedRevision();
            if (!isFirst(this)) {
                watch(AuthorizingKvService.NO_KEY);
                return;
            }
            busy = true;
            exchange.respondWhen(
                    kv.get(exchange.caller(), key, ReadConsistency.STALE, new RequestTrace()),
                    stored -> runOnSelector(() -> proceed(stored.isEmpty() ? this::write : this::watchKey)));
        }

        private void write() {
            busy = true;
            exchange.beginAttempt();
            write.run();
        }

        private void watchKey() {
            watch(KeyRange.only(key));
        }

        private void watch(KeyRange range) {
            activeWatch = kv.watch(
                    exchange.caller(),
                    BlockingRead.untilChange(range, checkedRevision, deadlineNanos - System.nanoTime()),
                    this);
        }

        private void stopWatching() {
            if (activeWatch != null) {
                activeWatch.close();
                activeWatch = null;
            }
        }

        /** Resumes waiting after another client acquired the key in a change that this node had not yet seen. */
        @Override
        public boolean continueWaiting() {
            if (finalAttempt) {
                return false;
            }
            exchange.unmarkSubmitted();
            runOnSelector(() -> proceed(this::watchKey));
            return true;
        }

        @Override
        public void onFinished() {
            remove(this);
            runOnSelector(this::stopWatching);
        }

        @Override
        public Client client() {
            return exchange.client();
        }

        @Override
        public boolean isAuthorized() {
            return exchange.isStillAuthorized();
        }

        @Override
        public void send(EncodedWatchResponse delivery, WatchSubscription subscription) {
            subscription.close();
            handleEvent(() -> {});
        }

        @Override
        public void end(WatchTermination watchTermination, WatchSubscription subscription) {
            subscription.close();
            handleEvent(() -> {
                // Ignore an earlier watch that ends during the write, because reporting "no effect" would be wrong.
                if (activeWatch == subscription && watchTermination.code() != ErrorCode.COMPACTED) {
                    exchange.error(watchTermination.code(), watchTermination.message(), null);
                }
            });
        }

        @Override
        public void disconnect() {
            exchange.connection().disconnect();
        }
    }
}
