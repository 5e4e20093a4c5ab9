package io.raftkv.http.endpoint;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.KeyRange;
import io.raftkv.http.Exchange;
import io.raftkv.limit.Client;
import io.raftkv.node.ReadConsistency;
import io.raftkv.node.watch.EncodedWatchResponse;
import io.raftkv.node.watch.WatchEncoder;
import io.raftkv.node.watch.WatchHub;
import io.raftkv.node.watch.WatchRequest;
import io.raftkv.node.watch.WatchResponse;
import io.raftkv.node.watch.WatchSink;
import io.raftkv.node.watch.WatchSpec;
import io.raftkv.node.watch.WatchSubscription;
import io.raftkv.node.watch.WatchTermination;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Serves a read that waits for a change. It reads and, while the result is unchanged, watches and reads again. */
public final class BlockingRead<T> implements WatchSink {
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
    private final WatchHub watches;
    private final WatchWriteScheduler writeScheduler;
    private final KeyRange range;
    private final Function<ReadConsistency, CompletableFuture<T>> reader;
    private final Predicate<T> isUnchanged;
    private final Consumer<T> responder;

    // The next two fields are guarded by this.
    private long deadlineNanos;
    private WatchSubscription activeWatch;

    /** @param reader must check the caller's access, because a change in the range only triggers another read */
    public BlockingRead(
            Exchange exchange,
            WatchHub watches,
            WatchWriteScheduler writeScheduler,
            KeyRange range,
            Function<ReadConsistency, CompletableFuture<T>> reader,
            Predicate<T> isUnchanged,
            Consumer<T> responder) {
        this.exchange = exchange;
        this.watches = watches;
        this.writeScheduler = writeScheduler;
        this.range = range;
        this.reader = reader;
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

    public void begin(Duration timeout) {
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
        long startRevision = watches.revision();
        exchange.respondWhen(reader.apply(consistency), result -> {
            if (!isUnchanged.test(result) || !watchAfter(startRevision)) {
                responder.accept(result);
            }
        });
    }

    /** @return false if the deadline has passed */
    private synchronized boolean watchAfter(long revision) {
        long remainingNanos = deadlineNanos - System.nanoTime();
        if (remainingNanos > 0) {
            exchange.memory().release();
            activeWatch = watches.open(untilChange(range, revision, remainingNanos), this);
        }
        return remainingNanos > 0;
    }

    @Override
    public Client client() {
        return exchange.client();
    }

    @Override
    public boolean isAuthorized() {
        return exchange.isStillAuthorized();
    }

    /**
     * Reads again locally. A stale read suffices, because this node has just applied the change or a read-index
     * round has confirmed that nothing changed.
     */
    @Override
    public void send(EncodedWatchResponse delivery, WatchSubscription subscription) {
        exchange.beginAttempt();
        subscription.close();
        writeScheduler.execute(exchange, () -> read(ReadConsistency.STALE));
    }

    @Override
    public void end(WatchTermination watchTermination, WatchSubscription subscription) {
        subscription.close();
        writeScheduler.execute(exchange, () -> {
            if (watchTermination.code() == ErrorCode.COMPACTED) {
                read(ReadConsistency.STALE);
            } else if (watchTermination.code() == ErrorCode.DRAINING && survivesDrain()) {
                // The node is stopping. An early response, unlike an error, does not count against a lock holder.
                exchange.respondWhen(reader.apply(ReadConsistency.STALE), responder);
            } else {
                exchange.rerouteOrFail(new ApiException(watchTermination.code(), watchTermination.message()));
            }
        });
    }

    /** Reports that the node is stopping, the only possible cause because this receiver never has a pending write. */
    @Override
    public void disconnect() {
        exchange.error(ErrorCode.DRAINING, WatchEndpoint.STOPPING, null);
    }

    @Override
    public boolean survivesDrain() {
        return !exchange.protocol().clientsFailOver();
    }
}
