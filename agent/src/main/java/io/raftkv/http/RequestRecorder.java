package io.raftkv.http;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthException.AuthFailure;
import io.raftkv.http.Admission.InFlight;
import io.raftkv.http.LeaderClient.ForwardingMark;
import io.raftkv.metrics.HttpMetrics;
import io.raftkv.metrics.HttpMetrics.RouteMeter;
import io.raftkv.metrics.Tally;
import io.raftkv.node.write.RequestTrace;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps account of requests: under way, metrics, slow operations, access log, audit trail. Called on the threads that
 * serve them.
 */
final class RequestRecorder {
    private final InFlight inFlight;
    private final SlowOperations slow;
    private final boolean accessLog;
    private final HttpMetrics metrics;
    private final Tally tally;
    private final AuditTrail audit;
    private final FailingWrites failingWrites;
    private final RejectedCredentials rejections = new RejectedCredentials(System::nanoTime);

    // Filled before the server starts and only read afterwards.
    private final Map<Route, RouteMeter> meters = new IdentityHashMap<>();

    /** @param audit {@code null} for none */
    RequestRecorder(
            InFlight inFlight,
            SlowOperations slow,
            boolean accessLog,
            HttpMetrics metrics,
            Tally tally,
            AuditTrail audit,
            FailingWrites failingWrites,
            List<Route> routes) {
        this.inFlight = inFlight;
        this.slow = slow;
        this.accessLog = accessLog;
        this.metrics = metrics;
        this.tally = tally;
        this.audit = audit;
        this.failingWrites = failingWrites;
        if (accessLog) {
            AccessLog.enable();
        }
        for (Route route : routes) {
            meters.put(route, metrics.route(route.method(), route.template()));
        }
    }

    void started(Exchange exchange) {
        inFlight.add(exchange);
    }

    /** The answer has been sent, or the connection was lost before. */
    void finished(Exchange exchange) {
        inFlight.remove(exchange);
        Route route = exchange.route();
        if (route != null && route.isData() && route.effect() == Route.Effect.WRITES) {
            failingWrites.record(exchange.status());
        }
        long nanos = System.nanoTime() - exchange.startNanos();
        RouteMeter meter = exchange.route() == null ? metrics.unmatched() : meters.get(exchange.route());
        if (exchange.isParked()) {
            meter.finished(exchange.status());
        } else {
            meter.finished(exchange.status(), nanos, exchange.requestBytes(), exchange.responseBytes());
        }
        if (exchange.status() >= 400 && !ForwardingMark.isIn(exchange.request().getHeaders())) {
            tally.answered(
                    exchange.status(),
                    exchange.route() != null && exchange.route().isData());
        }
        if (isSlow(exchange, nanos)) {
            slow.log(exchange, nanos);
        }
        if (accessLog) {
            AccessLog.write(exchange, nanos);
        }
    }

    /** Turned away before its endpoint was called. */
    void rejected(ErrorCode code) {
        switch (code) {
            case OVERLOADED -> metrics.rejectedAsOverload();
            case TOO_LARGE -> metrics.rejectedAsTooLarge();
            case RATE_LIMITED -> metrics.rejectedByRate();
            default -> {
                // Every other refusal is an answer of its route and counted there.
            }
        }
    }

    void unauthorized(Exchange exchange, AuthFailure failure) {
        metrics.authFailed(failure.label());
        rejections.log(failure, AccessLog.remote(exchange));
    }

    /** Starts to write the audit line, if the request needs one. The response waits for the result. */
    Optional<CompletableFuture<Void>> audit(Exchange exchange, int status, byte[] content) {
        return audit == null ? Optional.empty() : audit.answered(exchange, status, content);
    }

    /** Returns the value of {@code Server-Timing}, or {@code null} for none. */
    String serverTiming(Exchange exchange) {
        long nanos = System.nanoTime() - exchange.startNanos();
        return isSlow(exchange, nanos) ? slow.timing(exchange.trace(), nanos) : null;
    }

    private boolean isSlow(Exchange exchange, long nanos) {
        return slow.isSlow(nanos) && !exchange.isParked();
    }

    /** {@code log.access}: one JSON object per request, without keys, values or secrets. */
    static final class AccessLog {
        static final Logger LOG = LoggerFactory.getLogger("io.raftkv.access");

        private AccessLog() {}

        /** Its switch is {@code log.access} alone: {@code log.level: warn} does not silence it. */
        static void enable() {
            ((ch.qos.logback.classic.Logger) LOG).setLevel(Level.INFO);
        }

        static void write(Exchange exchange, long nanos) {
            StringBuilder line = new StringBuilder(256);
            line.append("{\"time\":\"").append(Instant.now()).append('"');
            text(line, "request_id", exchange.requestId());
            text(line, "method", exchange.method());
            text(line, "route", exchange.route() == null ? "" : exchange.route().template());
            text(line, "caller", exchange.caller().name());
            text(line, "remote", remote(exchange));
            line.append(",\"status\":").append(exchange.status());
            line.append(",\"duration_ms\":").append(nanos / 1000 / 1000.0);
            line.append(",\"request_bytes\":").append(exchange.requestBytes());
            line.append(",\"response_bytes\":").append(exchange.responseBytes()).append('}');
            LOG.info("{}", line);
        }

        private static void text(StringBuilder line, String name, String value) {
            line.append(",\"").append(name).append("\":\"");
            JsonStringEncoder.getInstance().quoteAsString(value, line);
            line.append('"');
        }

        static String remote(Exchange exchange) {
            return exchange.request().getConnectionMetaData().getRemoteSocketAddress()
                            instanceof InetSocketAddress address
                    ? address.getAddress().getHostAddress()
                    : "";
        }
    }

    /**
     * Says where requests come from that are rejected because of their credentials. Whoever guesses tokens sends many, so
     * the log has the first one at once, and then one line in ten seconds.
     */
    static final class RejectedCredentials {
        private static final Logger LOG = LoggerFactory.getLogger(RejectedCredentials.class);
        private static final long NANOS_BETWEEN_LINES = TimeUnit.SECONDS.toNanos(10);

        private final LongSupplier nanoClock;

        // Both under the lock of this object.
        private Long saidNanos;
        private long unsaid;

        RejectedCredentials(LongSupplier nanoClock) {
            this.nanoClock = nanoClock;
        }

        void log(AuthFailure reason, String remote) {
            long others;
            synchronized (this) {
                long now = nanoClock.getAsLong();
                if (saidNanos != null && now - saidNanos < NANOS_BETWEEN_LINES) {
                    unsaid++;
                    return;
                }
                saidNanos = now;
                others = unsaid;
                unsaid = 0;
            }
            LOG.warn("credentials rejected reason={} remote={} others_before={}", reason.label(), remote, others);
        }
    }

    /**
     * Lets operations above {@code log.slow_threshold} explain themselves, in the log and to their client. On an
     * overloaded node every operation is slow, and a line for each would make it slower still. So the log has the first
     * one at once, and then one line a second with the worst of those that followed.
     */
    static final class SlowOperations {
        private static final Logger LOG = LoggerFactory.getLogger(SlowOperations.class);
        private static final double NANOS_PER_MILLI = 1e6;
        private static final long SECONDS_BETWEEN_LINES = 1;

        private final long thresholdNanos;
        private final Executor later;

        // All three under the lock of this object.
        private boolean waiting;
        private long unsaid;
        private SlowOperation worst;

        private record SlowOperation(long nanos, String text) {}

        /** @param threshold zero for never */
        SlowOperations(Duration threshold) {
            this(threshold, CompletableFuture.delayedExecutor(SECONDS_BETWEEN_LINES, TimeUnit.SECONDS));
        }

        /** @param later runs a task when the next line may be written */
        SlowOperations(Duration threshold, Executor later) {
            this.thresholdNanos = threshold.isZero() ? Long.MAX_VALUE : threshold.toNanos();
            this.later = later;
        }

        boolean isSlow(long nanos) {
            return nanos > thresholdNanos;
        }

        /** {@code Server-Timing} (W3C): parts in milliseconds. */
        String timing(RequestTrace trace, long totalNanos) {
            StringBuilder text = new StringBuilder(96);
            trace.forEach((part, nanos) -> text.append(part.label())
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
                if (waiting) {
                    unsaid++;
                    if (worst == null || totalNanos > worst.nanos()) {
                        worst = new SlowOperation(totalNanos, text.get());
                    }
                    return;
                }
                waiting = true;
            }
            LOG.warn("slow operation {}", text.get());
            later.execute(this::logWorst);
        }

        private void logWorst() {
            SlowOperation said;
            long count;
            synchronized (this) {
                said = worst;
                count = unsaid;
                worst = null;
                unsaid = 0;
                waiting = said != null;
            }
            if (said != null) {
                LOG.warn("slow operations, showing the slowest of the last second count={} {}", count, said.text());
                later.execute(this::logWorst);
            }
        }

        private static String describe(Exchange exchange, long totalNanos) {
            StringBuilder text = new StringBuilder(192);
            text.append("method=").append(exchange.method());
            text.append(" route=")
                    .append(exchange.route() == null ? "" : exchange.route().template());
            text.append(" status=").append(exchange.status());
            text.append(" duration_ms=").append(millis(totalNanos));
            text.append(" request_id=").append(exchange.requestId());
            exchange.trace()
                    .forEach((part, nanos) ->
                            text.append(' ').append(part.label()).append("_ms=").append(millis(nanos)));
            return text.toString();
        }

        private static String millis(long nanos) {
            return Double.toString(Math.round(nanos / NANOS_PER_MILLI * 1000) / 1000.0);
        }
    }
}
