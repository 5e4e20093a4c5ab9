package io.raftkv.http.endpoint;

import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.http.Exchange;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.watch.EncodedWatchResponse;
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

/** Serves {@code GET /keys/{key}?wait=}. Reads the key and, while it is unchanged, watches it and reads again. */
final class KeyLongPoll implements WatchSink {
    /** Encodes no payload, because only the notification matters. */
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

    // The next two fields are guarded by this.
    private long deadlineNanos;
    private WatchSubscription activeWatch;

    /** @param isUnchanged tests the key's revision, which is 0 while the key is absent */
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

    /** Returns a watch request for one empty delivery, at the first change after the given revision or on timeout. */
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
        // Captured before the read, so that a change in between costs an extra read but is not missed.
        long startRevision = kv.watchedRevision();
        exchange.respondWhen(kv.get(exchange.caller(), key, consistency, exchange.trace()), stored -> {
            if (!isUnchanged.test(stored.map(StoredValue::revision).orElse(0L)) || !watchAfter(startRevision)) {
                responder.accept(stored);
            }
        });
    }

    /** @return false if the deadline has passed */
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

    /**
     * Rereads the key locally. A stale read suffices, because this node has just applied the change or a read-index
     * round has confirmed that nothing changed.
     */
    @Override
    public void send(EncodedWatchResponse delivery, WatchSubscription subscription) {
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

    /** Reports that the node is stopping, the only possible cause because this receiver never has a pending write. */
    @Override
    public void disconnect() {
        exchange.error(ErrorCode.DRAINING, WatchEndpoint.STOPPING, null);
    }
}
