package io.raftkv.http.endpoint;

import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthException;
import io.raftkv.command.Bytes;
import io.raftkv.http.Exchange;
import io.raftkv.http.WaitingWrite;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.watch.WatchDelivery;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import io.raftkv.node.write.RequestTrace;
import io.raftkv.statemachine.KeyRange;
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
 * {@code PUT /keys/{key}?wait=} with {@code If-None-Match: *}: a lock. The requests for one key stand in a line on the node that
 * they came to. Only the first watches the key, and tries its write when the key is gone, so a release wakes no herd.
 *
 * <p>The log knows nothing of these lines: a waiter that died would hold up all others there. So nodes compete with each other.
 */
final class LockWaitQueue {
    private static final int KEPT_PLACES_MAX = 1024;
    private static final Comparator<Waiter> ORDER =
            Comparator.<Waiter>comparingLong(waiter -> waiter.place).thenComparingLong(waiter -> waiter.arrival);

    private final AuthorizingKvService kv;
    private final WatchWriteScheduler turns;
    /** {@code watch.max_streams} bounds all of them together. */
    private final Map<Bytes, Set<Waiter>> lines = new HashMap<>();
    /** The places of the latest requests that timed out. Clients repeat short waits, because proxies cut off long ones. */
    private final Map<Contender, Long> keptPlaces = new LinkedHashMap<>();

    private long arrivals;

    private record Contender(Bytes key, long session) {}

    LockWaitQueue(AuthorizingKvService kv, WatchWriteScheduler turns) {
        this.kv = kv;
        this.turns = turns;
    }

    /** @param write tries it once, as a request without {@code wait} would */
    void add(Exchange exchange, Bytes key, Duration patience, Runnable write) {
        Waiter waiter = new Waiter(exchange, key, patience, write, kv.watchedRevision());
        exchange.waitsAs(waiter);
        synchronized (this) {
            waiter.arrival = arrivals++;
            waiter.place = waiter.contender.map(keptPlaces::remove).orElse(waiter.arrival);
            lines.computeIfAbsent(key, first -> new TreeSet<>(ORDER)).add(waiter);
        }
        exchange.onImpatience(() -> waiter.then(() -> waiter.impatient = true));
        waiter.then(() -> {});
    }

    private synchronized boolean isFirst(Waiter waiter) {
        Set<Waiter> line = lines.get(waiter.key);
        return line != null && line.iterator().next() == waiter;
    }

    private synchronized void keepPlace(Waiter waiter) {
        waiter.contender.ifPresent(contender -> keptPlaces.put(contender, waiter.place));
        if (keptPlaces.size() > KEPT_PLACES_MAX) {
            keptPlaces.remove(keptPlaces.keySet().iterator().next());
        }
    }

    private synchronized void remove(Waiter waiter) {
        if (waiter.granted().isPresent()) {
            waiter.contender.ifPresent(keptPlaces::remove);
        }
        boolean wasFirst = isFirst(waiter);
        Set<Waiter> line = lines.get(waiter.key);
        line.remove(waiter);
        if (line.isEmpty()) {
            lines.remove(waiter.key);
        } else if (wasFirst) {
            line.iterator().next().follow(waiter.granted());
        }
    }

    /** All that happens to it is passed to the thread of its socket, which alone touches its fields. */
    private final class Waiter implements WaitingWrite, WatchSink {
        private final Exchange exchange;
        private final Bytes key;
        private final long untilNanos;
        private final Runnable write;
        /** Empty for a request without a session. */
        private final Optional<Contender> contender;

        // Both are set once, before the waiter enters its line.
        private long arrival;
        private long place;
        /** The key was last looked at in a state with this revision, or a later one. */
        private long seen;

        private WatchSubscription watching;
        /** A read or a write is under way. */
        private boolean busy;

        private boolean impatient;
        /** Whether the write under way is the last, whose answer the client gets in any case. */
        private volatile boolean last;

        Waiter(Exchange exchange, Bytes key, Duration patience, Runnable write, long seen) {
            this.exchange = exchange;
            this.key = key;
            this.untilNanos = exchange.startNanos() + patience.toNanos();
            this.write = write;
            this.contender = TtlParameters.session(exchange.parameters()).map(session -> new Contender(key, session));
            this.seen = seen;
        }

        /** Notes an event, and then looks what to do next. */
        void then(Runnable event) {
            onItsThread(() -> {
                event.run();
                if (!busy) {
                    next(this::look);
                }
            });
        }

        /** It is the first now. @param granted the revision with which the one before it got the key, if it did */
        void follow(OptionalLong granted) {
            onItsThread(() -> {
                if (!busy) {
                    // A follower may not have that revision yet, and a look would find the key free.
                    granted.ifPresent(revision -> seen = revision);
                    next(granted.isPresent() ? this::watchKey : this::look);
                }
            });
        }

        OptionalLong granted() {
            return exchange.status() == 201
                    ? OptionalLong.of(Long.parseLong(
                            exchange.responseHeader(HttpHeader.ETAG).replace("\"", "")))
                    : OptionalLong.empty();
        }

        private void onItsThread(Runnable task) {
            turns.execute(exchange, () -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    exchange.fail(e);
                }
            });
        }

        /** Does this, unless there is a reason to wait no longer. */
        private void next(Runnable step) {
            busy = false;
            stopWatching();
            if (exchange.isAnswered()) {
                return;
            }
            if (impatient) {
                // Its client has probably left, and must not become the holder.
                exchange.error(ErrorCode.TIMEOUT, "the client stopped waiting: nothing was written", null);
            } else if (!exchange.isStillAllowed()) {
                exchange.error(ErrorCode.UNAUTHENTICATED, AuthException.NOT_VALID, null);
            } else if (untilNanos - System.nanoTime() <= 0) {
                last = true;
                keepPlace(this);
                write();
            } else {
                step.run();
            }
        }

        /** What this node has is enough: a watch makes up for what it lacks, and the leader checks the condition. */
        private void look() {
            seen = kv.watchedRevision();
            if (!isFirst(this)) {
                watch(AuthorizingKvService.NO_KEY);
                return;
            }
            busy = true;
            exchange.answerWhen(
                    kv.get(exchange.caller(), key, ReadConsistency.STALE, new RequestTrace()),
                    found -> onItsThread(() -> next(found.isEmpty() ? this::write : this::watchKey)));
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
            watching = kv.watch(
                    exchange.caller(), KeyLongPoll.untilChange(range, seen, untilNanos - System.nanoTime()), this);
        }

        private void stopWatching() {
            if (watching != null) {
                watching.close();
                watching = null;
            }
        }

        /** Somebody else was faster, in a change that this node had not seen when it looked. */
        @Override
        public boolean goesOn() {
            if (last) {
                return false;
            }
            exchange.takeBack();
            onItsThread(() -> next(this::watchKey));
            return true;
        }

        @Override
        public void finished() {
            remove(this);
            onItsThread(this::stopWatching);
        }

        @Override
        public boolean isAllowed() {
            return exchange.isStillAllowed();
        }

        @Override
        public void send(WatchDelivery delivery, WatchSubscription subscription) {
            subscription.close();
            then(() -> {});
        }

        @Override
        public void end(WatchTermination ending, WatchSubscription subscription) {
            subscription.close();
            then(() -> {
                // An earlier watch may end while the write is under way, which "no effect" would not be true of.
                if (watching == subscription && ending.code() != ErrorCode.COMPACTED) {
                    exchange.error(ending.code(), ending.message(), null);
                }
            });
        }

        @Override
        public void disconnect() {
            exchange.disconnect();
        }
    }
}
