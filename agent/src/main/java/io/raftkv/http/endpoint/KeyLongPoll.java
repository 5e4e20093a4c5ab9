package io.raftkv.http.endpoint;

import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.http.Exchange;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.watch.WatchDelivery;
import io.raftkv.node.watch.WatchEncoder;
import io.raftkv.node.watch.WatchRequest;
import io.raftkv.node.watch.WatchResponse;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSpec;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import io.raftkv.statemachine.KeyRange;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** {@code GET /keys/{key}?wait=}: reads the key, and while that tells nothing new, watches it and reads again. */
final class KeyLongPoll implements WatchSink {
    /** That something happened is all that is needed. */
    private static final WatchEncoder EMPTY_FORMAT = new WatchEncoder() {
        @Override
        public byte[] encode(WatchResponse watchResponse, boolean values) {
            return Exchange.EMPTY;
        }

        @Override
        public boolean isSplittable() {
            return true;
        }
    };

    private final Exchange exchange;
    private final AuthorizingKvService kv;
    private final WatchWriteScheduler writeScheduler;
    private final Bytes key;
    private final LongPredicate isUnchanged;
    private final Consumer<Optional<StoredValue>> responder;

    // Both under the lock of this object.
    private long deadlineNanos;
    private WatchSubscription activeWatch;

    /** @param isUnchanged of the key's revision, which is 0 while it is absent */
    KeyLongPoll(
            Exchange exchange,
            AuthorizingKvService kv,
            WatchWriteScheduler writeScheduler,
            Bytes key,
            LongPredicate isUnchanged,
            Consumer<Optional<StoredValue>> responder) {
        this.exchange = exchange;
        this.kv = kv;
        this.writeScheduler = writeScheduler;
        this.key = key;
        this.isUnchanged = isUnchanged;
        this.responder = responder;
    }

    /** One delivery without words: at the first change after this revision, or when the time is over. */
    static WatchRequest untilChange(KeyRange range, long after, long nanos) {
        return new WatchRequest(
                new WatchSpec(range, false, EMPTY_FORMAT),
                Optional.of(after),
                false,
                Optional.of(Duration.ofNanos(nanos)));
    }

    void begin(Duration timeout) {
        synchronized (this) {
            deadlineNanos = exchange.startNanos() + timeout.toNanos();
        }
        exchange.onClientInput(this::expireNow);
        read(ReadConsistency.LINEARIZABLE);
    }

    private synchronized void expireNow() {
        deadlineNanos = System.nanoTime();
        if (activeWatch != null) {
            activeWatch.requestBookmark();
        }
    }

    private void read(ReadConsistency consistency) {
        // Taken before the read: a change in between then costs one more read, but is not missed.
        long startRevision = kv.watchedRevision();
        exchange.respondWhen(kv.get(exchange.caller(), key, consistency, exchange.trace()), stored -> {
            if (!isUnchanged.test(stored.map(StoredValue::revision).orElse(0L)) || !watchAfter(startRevision)) {
                responder.accept(stored);
            }
        });
    }

    /** @return false if the time is over */
    private synchronized boolean watchAfter(long revision) {
        long remainingNanos = deadlineNanos - System.nanoTime();
        if (remainingNanos > 0) {
            activeWatch = kv.watch(exchange.caller(), untilChange(KeyRange.only(key), revision, remainingNanos), this);
        }
        return remainingNanos > 0;
    }

    @Override
    public boolean isAuthorized() {
        return exchange.isStillAuthorized();
    }

    /** What this node has is recent enough: it has just applied the change, or a round has proven the silence. */
    @Override
    public void send(WatchDelivery delivery, WatchSubscription subscription) {
        subscription.close();
        writeScheduler.execute(exchange, () -> read(ReadConsistency.STALE));
    }

    @Override
    public void end(WatchTermination watchTermination, WatchSubscription subscription) {
        subscription.close();
        writeScheduler.execute(exchange, () -> {
            if (watchTermination.code() == ErrorCode.COMPACTED) {
                read(ReadConsistency.STALE);
            } else {
                exchange.error(watchTermination.code(), watchTermination.message(), null);
            }
        });
    }

    /** It never has a write under way, so the node is stopping. */
    @Override
    public void disconnect() {
        exchange.error(ErrorCode.DRAINING, WatchEndpoint.STOPPING, null);
    }
}
