package io.raftkv.node.revision;

import io.raftkv.statemachine.HistoryLossCause;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and reports losses of the revision history. Repeats are suppressed, so that they do not displace other events. */
public final class HistoryLossReporter {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryLossReporter.class);
    private static final Duration QUIET_PERIOD = Duration.ofMinutes(1);
    /** A node that is low on disk space erases the history every few seconds, possibly for days. */
    private static final Duration LOW_DISK_QUIET_PERIOD = Duration.ofMinutes(30);

    private final Consumer<HistoryLoss> listener;
    private final LongSupplier nanoClock;
    private final Map<HistoryLoss, Long> quietUntilNanos = new HashMap<>();

    public HistoryLossReporter(Consumer<HistoryLoss> listener, LongSupplier nanoClock) {
        this.listener = listener;
        this.nanoClock = nanoClock;
    }

    public synchronized void report(HistoryLoss loss) {
        long now = nanoClock.getAsLong();
        Duration quiet = loss.cause() == HistoryLossCause.LOW_DISK ? LOW_DISK_QUIET_PERIOD : QUIET_PERIOD;
        quietUntilNanos.values().removeIf(until -> now - until >= 0);
        if (quietUntilNanos.putIfAbsent(loss, now + quiet.toNanos()) == null) {
            LOG.info(
                    "revision history erased cause={} member={}",
                    loss.cause(),
                    loss.member().orElse("-"));
            listener.accept(loss);
        }
    }
}
