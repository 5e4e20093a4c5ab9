package io.raftkv.node;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures how far the local state may lag behind the leader. A successful ReadIndex round proves that the state has
 * every write acknowledged before the round began. A heartbeat does not prove this for a node that is catching up.
 */
public final class StalenessMeter {
    private final Supplier<CompletableFuture<?>> readIndex;
    private final LongSupplier nanoClock;
    private CompletableFuture<?> round = CompletableFuture.completedFuture(null);
    private volatile Optional<Long> confirmedNanos = Optional.empty();

    public StalenessMeter(Supplier<CompletableFuture<?>> readIndex, LongSupplier nanoClock) {
        this.readIndex = readIndex;
        this.nanoClock = nanoClock;
    }

    /** Starts a round unless a round is in flight. Must be called periodically by one thread. */
    public void probe() {
        if (round.isDone()) {
            long startNanos = nanoClock.getAsLong();
            round = readIndex.get().thenRun(() -> confirmedNanos = Optional.of(startNanos));
        }
    }

    /** Returns the time since the last successful round began, or empty if no round has succeeded. */
    public Optional<Duration> age() {
        return confirmedNanos.map(nanos -> Duration.ofNanos(nanoClock.getAsLong() - nanos));
    }
}
