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
    private static final WatchEncoder WORDLESS = new WatchEncoder() {
        @Override
        public byte[] encode(WatchResponse news, boolean values) {
            return Exchange.EMPTY;
        }

        @Override
        public boolean isDivisible() {
            return true;
        }
    };

    private final Exchange exchange;
    private final AuthorizingKvService kv;
    private final WatchWriteScheduler turns;
    private final Bytes key;
    private final LongPredicate isNothingNew;
    private final Consumer<Optional<StoredValue>> answer;

    // Both under the lock of this object.
    private long untilNanos;
    private WatchSubscription watching;

    /** @param isNothingNew of the key's revision, which is 0 while it is absent */
    KeyLongPoll(
            Exchange exchange,
            AuthorizingKvService kv,
            WatchWriteScheduler turns,
            Bytes key,
            LongPredicate isNothingNew,
            Consumer<Optional<StoredValue>> answer) {
        this.exchange = exchange;
        this.kv = kv;
        this.turns = turns;
        this.key = key;
        this.isNothingNew = isNothingNew;
        this.answer = answer;
    }

    /** One delivery without words: at the first change after this revision, or when the time is over. */
    static WatchRequest untilChange(KeyRange range, long after, long nanos) {
        return new WatchRequest(
                new WatchSpec(range, false, WORDLESS), Optional.of(after), false, Optional.of(Duration.ofNanos(nanos)));
    }

    void begin(Duration patience) {
        synchronized (this) {
            untilNanos = exchange.startNanos() + patience.toNanos();
        }
        exchange.onImpatience(this::hurry);
        read(ReadConsistency.LINEARIZABLE);
    }

    private synchronized void hurry() {
        untilNanos = System.nanoTime();
        if (watching != null) {
            watching.hurry();
        }
    }

    private void read(ReadConsistency consistency) {
        // Taken before the read: a change in between then costs one more read, but is not missed.
        long seen = kv.watchedRevision();
        exchange.answerWhen(kv.get(exchange.caller(), key, consistency, exchange.trace()), found -> {
            if (!isNothingNew.test(found.map(StoredValue::revision).orElse(0L)) || !watchAfter(seen)) {
                answer.accept(found);
            }
        });
    }

    /** @return false if the time is over */
    private synchronized boolean watchAfter(long revision) {
        long leftNanos = untilNanos - System.nanoTime();
        if (leftNanos > 0) {
            watching = kv.watch(exchange.caller(), untilChange(KeyRange.only(key), revision, leftNanos), this);
        }
        return leftNanos > 0;
    }

    @Override
    public boolean isAllowed() {
        return exchange.isStillAllowed();
    }

    /** What this node has is recent enough: it has just applied the change, or a round has proven the silence. */
    @Override
    public void send(WatchDelivery delivery, WatchSubscription subscription) {
        subscription.close();
        turns.execute(exchange, () -> read(ReadConsistency.STALE));
    }

    @Override
    public void end(WatchTermination ending, WatchSubscription subscription) {
        subscription.close();
        turns.execute(exchange, () -> {
            if (ending.code() == ErrorCode.COMPACTED) {
                read(ReadConsistency.STALE);
            } else {
                exchange.error(ending.code(), ending.message(), null);
            }
        });
    }

    /** It never has a write under way, so the node is stopping. */
    @Override
    public void disconnect() {
        exchange.error(ErrorCode.DRAINING, WatchEndpoint.STOPPING, null);
    }
}
