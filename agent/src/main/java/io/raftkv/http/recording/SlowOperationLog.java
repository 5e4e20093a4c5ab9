package io.raftkv.http.recording;

import io.raftkv.http.Exchange;
import io.raftkv.node.write.RequestTrace;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a timing breakdown of operations that exceed {@code log.slow_threshold}, in the log and to the client.
 * Logging every operation would further slow an overloaded node, so the first is logged immediately, followed by the
 * slowest of each second.
 */
public final class SlowOperationLog {
    private static final Logger LOG = LoggerFactory.getLogger(SlowOperationLog.class);
    private static final double NANOS_PER_MILLI = 1e6;
    private static final long SECONDS_BETWEEN_LINES = 1;

    private final long thresholdNanos;
    private final Executor delayedExecutor;

    // The next three fields are guarded by this.
    private boolean throttling;
    private long suppressed;
    private SlowOperation slowest;

    private record SlowOperation(long nanos, String text) {}

    /** @param threshold zero to disable reporting */
    public SlowOperationLog(Duration threshold) {
        this(threshold, CompletableFuture.delayedExecutor(SECONDS_BETWEEN_LINES, TimeUnit.SECONDS));
    }

    /** @param delayedExecutor runs a task when the next line may be written */
    SlowOperationLog(Duration threshold, Executor delayedExecutor) {
        this.thresholdNanos = threshold.isZero() ? Long.MAX_VALUE : threshold.toNanos();
        this.delayedExecutor = delayedExecutor;
    }

    public boolean isSlow(long nanos) {
        return nanos > thresholdNanos;
    }

    /** Formats a W3C {@code Server-Timing} header value, with durations in milliseconds. */
    String serverTiming(RequestTrace trace, long totalNanos) {
        StringBuilder text = new StringBuilder(96);
        trace.forEach((requestPhase, nanos) -> text.append(requestPhase.label())
                .append(";dur=")
                .append(millis(nanos))
                .append(", "));
        return text.append("total;dur=").append(millis(totalNanos)).toString();
    }

    void log(Exchange exchange, long totalNanos) {
        log(totalNanos, () -> describe(exchange, totalNanos));
    }

    /** @param text called only if it is needed, and before this method returns */
    void log(long totalNanos, Supplier<String> text) {
        synchronized (this) {
            if (throttling) {
                suppressed++;
                if (slowest == null || totalNanos > slowest.nanos()) {
                    slowest = new SlowOperation(totalNanos, text.get());
                }
                return;
            }
            throttling = true;
        }
        LOG.warn("slow operation {}", text.get());
        delayedExecutor.execute(this::logSlowest);
    }

    private void logSlowest() {
        SlowOperation toLog;
        long count;
        synchronized (this) {
            toLog = slowest;
            count = suppressed;
            slowest = null;
            suppressed = 0;
            throttling = toLog != null;
        }
        if (toLog != null) {
            LOG.warn("slow operations, showing the slowest of the last second count={} {}", count, toLog.text());
            delayedExecutor.execute(this::logSlowest);
        }
    }

    private static String describe(Exchange exchange, long totalNanos) {
        StringBuilder text = new StringBuilder(192);
        text.append("method=").append(exchange.method());
        text.append(" route=")
                .append(exchange.route() == null ? "" : exchange.route().template());
        text.append(" status=").append(exchange.response().status());
        text.append(" duration_ms=").append(millis(totalNanos));
        text.append(" request_id=").append(exchange.requestId());
        exchange.trace()
                .forEach((requestPhase, nanos) -> text.append(' ')
                        .append(requestPhase.label())
                        .append("_ms=")
                        .append(millis(nanos)));
        return text.toString();
    }

    private static String millis(long nanos) {
        return Double.toString(Math.round(nanos / NANOS_PER_MILLI * 1000) / 1000.0);
    }
}
