package io.raftkv.http.recording;

import io.raftkv.api.ErrorCode;
import io.raftkv.auth.AuthFailureReason;
import io.raftkv.http.Exchange;
import io.raftkv.http.ExchangeObserver;
import io.raftkv.http.InFlightRequests;
import io.raftkv.http.Route;
import io.raftkv.http.codec.RoutePaths;
import io.raftkv.limit.WriterTally;
import io.raftkv.metrics.HttpMetrics;
import io.raftkv.metrics.RouteMeter;
import io.raftkv.metrics.UsageCounters;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records requests in the in-flight set, metrics, slow operation log, access log and audit log. Called on the threads
 * that serve the requests.
 */
public final class RequestRecorder implements ExchangeObserver {
    private final InFlightRequests inFlight;
    private final SlowOperationLog slow;
    private final boolean accessLog;
    private final HttpMetrics metrics;
    private final UsageCounters usage;
    private final WriterTally writers;
    private final AgentAuditLog audit;
    private final WriteFailureDetector writeFailureDetector;
    private final AuthFailureLog rejections = new AuthFailureLog(System::nanoTime);

    // Populated before the server starts and read-only afterward.
    private final Map<Route, RouteMeter> meters = new IdentityHashMap<>();
    /** The series of the etcd API appear on first use, because most clusters never use it. */
    private final Map<String, RouteMeter> etcdMeters = new ConcurrentHashMap<>();

    /** @param audit {@code null} for none */
    public RequestRecorder(
            InFlightRequests inFlight,
            SlowOperationLog slow,
            boolean accessLog,
            HttpMetrics metrics,
            UsageCounters usage,
            WriterTally writers,
            AgentAuditLog audit,
            WriteFailureDetector writeFailureDetector,
            List<Route> routes) {
        this.inFlight = inFlight;
        this.slow = slow;
        this.accessLog = accessLog;
        this.metrics = metrics;
        this.usage = usage;
        this.writers = writers;
        this.audit = audit;
        this.writeFailureDetector = writeFailureDetector;
        if (accessLog) {
            AccessLog.enable();
        }
        for (Route route : routes) {
            if (!RoutePaths.isEtcdRpc(route.template())) {
                meters.put(route, metrics.route(route.method(), route.template()));
            }
        }
    }

    @Override
    public int inFlightCount() {
        return inFlight.count();
    }

    @Override
    public void onStarted(Exchange exchange) {
        inFlight.add(exchange);
    }

    @Override
    public void onFinished(Exchange exchange) {
        inFlight.remove(exchange);
        Route route = exchange.route();
        if (route != null && route.isData() && exchange.writes()) {
            writeFailureDetector.record(exchange.response().nativeStatus());
            tallyWrite(exchange);
        }
        long nanos = System.nanoTime() - exchange.startNanos();
        RouteMeter meter = exchange.route() == null ? metrics.unmatched() : meterOf(route);
        if (exchange.isParked()) {
            meter.finished(exchange.response().nativeStatus());
        } else {
            meter.finished(
                    exchange.response().nativeStatus(),
                    nanos,
                    exchange.body().length,
                    exchange.response().bytes());
        }
        if (exchange.response().nativeStatus() >= 400 && !exchange.isForwarded()) {
            usage.recordResponse(
                    exchange.response().nativeStatus(),
                    exchange.route() != null && exchange.route().isData());
        }
        if (isSlow(exchange, nanos)) {
            slow.log(exchange, nanos);
        }
        if (accessLog) {
            AccessLog.write(exchange, nanos);
        }
    }

    /** Only the node that the client contacted counts a write, so the nodes' results can be added up. */
    private void tallyWrite(Exchange exchange) {
        if (exchange.response().nativeStatus() < 300
                && !exchange.isForwarded()
                && !exchange.client().control()) {
            writers.add(exchange.client(), (long) exchange.target().path().length() + exchange.body().length);
        }
    }

    private RouteMeter meterOf(Route route) {
        RouteMeter meter = meters.get(route);
        return meter != null
                ? meter
                : etcdMeters.computeIfAbsent(route.template(), template -> metrics.route(route.method(), template));
    }

    @Override
    public void onRejected(ErrorCode code) {
        switch (code) {
            case OVERLOADED -> metrics.rejectedAsOverload();
            case TOO_LARGE -> metrics.rejectedAsTooLarge();
            case RATE_LIMITED -> metrics.rejectedByRate();
            default -> {
                // Other rejections are counted as responses of their route.
            }
        }
    }

    @Override
    public void onUnauthorized(Exchange exchange, AuthFailureReason failure) {
        metrics.authFailed(failure.label());
        rejections.log(failure, exchange.connection().remoteAddress());
    }

    @Override
    public Optional<CompletableFuture<Void>> audit(Exchange exchange, int status, byte[] content) {
        return audit == null ? Optional.empty() : audit.recordResponse(exchange, status, content);
    }

    @Override
    public String serverTiming(Exchange exchange) {
        long nanos = System.nanoTime() - exchange.startNanos();
        return isSlow(exchange, nanos) ? slow.serverTiming(exchange.trace(), nanos) : null;
    }

    @Override
    public boolean isLogged(Exchange exchange) {
        return accessLog || isSlow(exchange, System.nanoTime() - exchange.startNanos());
    }

    /** Ignores requests that take long on purpose: watches wait for changes, and backups are throttled. */
    private boolean isSlow(Exchange exchange, long nanos) {
        Route route = exchange.route();
        return slow.isSlow(nanos) && !exchange.isParked() && (route == null || !route.exportsData());
    }

    /**
     * Logs the source of requests with rejected credentials. Token guessing causes many rejections, so the first is
     * logged immediately, followed by at most one line every ten seconds.
     */
    static final class AuthFailureLog {
        private static final Logger LOG = LoggerFactory.getLogger(AuthFailureLog.class);
        private static final long NANOS_BETWEEN_LINES = TimeUnit.SECONDS.toNanos(10);

        private final LongSupplier nanoClock;

        // The next two fields are guarded by this.
        private Long lastLogNanos;
        private long suppressed;

        AuthFailureLog(LongSupplier nanoClock) {
            this.nanoClock = nanoClock;
        }

        void log(AuthFailureReason reason, String remote) {
            long previouslySuppressed;
            synchronized (this) {
                long now = nanoClock.getAsLong();
                if (lastLogNanos != null && now - lastLogNanos < NANOS_BETWEEN_LINES) {
                    suppressed++;
                    return;
                }
                lastLogNanos = now;
                previouslySuppressed = suppressed;
                suppressed = 0;
            }
            LOG.warn(
                    "credentials rejected reason={} remote={} others_before={}",
                    reason.label(),
                    remote,
                    previouslySuppressed);
        }
    }
}
