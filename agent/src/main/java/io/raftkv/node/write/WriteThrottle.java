package io.raftkv.node.write;

import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import java.time.Duration;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows down data writes that outpace a running snapshot, so that the WAL to replay stays near twice the
 * {@link ReplayLimit}. The allowed rate falls as the WAL approaches that size, but never reaches zero. All amounts are
 * fractions of the limit. Thread-safe.
 */
public final class WriteThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(WriteThrottle.class);

    private static final double BACKLOG_UNTHROTTLED = 1.5;
    private static final double BACKLOG_MAX = 2;

    /** The allowed rate would use up the rest of {@link #BACKLOG_MAX} in this time. */
    private static final double HORIZON_SECONDS = 5;

    /** The lowest rate is 1 MiB per second. */
    private static final double RATE_MIN = ReplayLimit.fraction(1 << 20, 0);

    /** Small writes, such as locks and heartbeats, have their own queue, so that they do not wait for a bulk load. */
    private static final long SMALL_WRITE_BYTES = 2 << 10;

    private static final Duration DELAY_MAX = Duration.ofSeconds(2);

    private final long delayNanosMax;
    private final LongSupplier nanoClock;
    private final Runnable onThrottled;

    /** The times at which the next small write and the next large write may start. */
    private final long[] nextNanos = new long[2];

    private volatile boolean snapshotRunning;
    private double backlog;
    private boolean logged;

    /** @param onThrottled called for each write that is delayed or rejected */
    public WriteThrottle(Duration requestTimeout, LongSupplier nanoClock, Runnable onThrottled) {
        this.delayNanosMax = Math.min(DELAY_MAX.toNanos(), requestTimeout.toNanos() / 2);
        this.nanoClock = nanoClock;
        this.onThrottled = onThrottled;
    }

    /** @param backlog the WAL that the snapshot covers. Any excess, as after a transfer, does not slow down writes */
    public synchronized void snapshotStarted(double backlog) {
        this.backlog = Math.min(1, backlog);
        Arrays.fill(nextNanos, nanoClock.getAsLong());
        logged = false;
        snapshotRunning = true;
    }

    public void snapshotEnded() {
        snapshotRunning = false;
    }

    /**
     * Counts a write, and returns the nanoseconds to wait before proposing it.
     *
     * @return empty if the write must be rejected, because too many writes are waiting
     */
    public OptionalLong admit(Command command) {
        return snapshotRunning ? admit(CommandCodec.sizeBytes(command), changes(command)) : OptionalLong.of(0);
    }

    private synchronized OptionalLong admit(long bytes, int changes) {
        int queue = bytes <= SMALL_WRITE_BYTES ? 0 : 1;
        long now = nanoClock.getAsLong();
        long delayNanos = Math.max(0, nextNanos[queue] - now);
        if (delayNanos > 0) {
            onThrottled.run();
            if (!logged) {
                LOG.warn("snapshot cannot keep up, throttling data writes until it ends");
                logged = true;
            }
        }
        if (delayNanos > delayNanosMax) {
            return OptionalLong.empty();
        }
        double amount = ReplayLimit.fraction(bytes, changes);
        if (backlog >= BACKLOG_UNTHROTTLED) {
            double rate = Math.max(RATE_MIN, (BACKLOG_MAX - backlog) / HORIZON_SECONDS);
            nextNanos[queue] = now + delayNanos + (long) (amount / rate * 1e9);
        }
        backlog += amount;
        return OptionalLong.of(delayNanos);
    }

    private static int changes(Command command) {
        if (command instanceof Command.Write write) {
            return write.mutations().size();
        }
        if (command instanceof Command.Transaction transaction) {
            return transaction.steps().size();
        }
        return command instanceof Command.RangeTransaction transaction
                ? transaction.operations().size()
                : 1;
    }
}
