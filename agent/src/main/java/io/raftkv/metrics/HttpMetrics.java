package io.raftkv.metrics;

import io.raftkv.metrics.RouteMeter.SizeMeter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Metrics for HTTP requests, by route. */
public final class HttpMetrics {
    private static final String UNMATCHED = "unmatched";

    private final Metrics metrics;
    private final Map<String, SizeMeter> sizes = new ConcurrentHashMap<>();
    private final RouteMeter unmatched;
    private final LongAdder overload;
    private final LongAdder bodyTooLarge;
    private final LongAdder rateLimit;
    private final Map<String, LongAdder> authFailures = new ConcurrentHashMap<>();

    /** @param authFailureReasons every value that {@link #authFailed} will be called with */
    public HttpMetrics(Metrics metrics, Supplier<Number> inFlight, List<String> authFailureReasons) {
        this.metrics = metrics;
        metrics.gauge(MetricsCatalog.HTTP_IN_FLIGHT, inFlight);
        overload = metrics.counter(MetricsCatalog.HTTP_REJECTED, "overload");
        bodyTooLarge = metrics.counter(MetricsCatalog.HTTP_REJECTED, "body_too_large");
        rateLimit = metrics.counter(MetricsCatalog.HTTP_REJECTED, "rate_limit");
        for (String reason : authFailureReasons) {
            authFailures.put(reason, metrics.counter(MetricsCatalog.AUTH_FAILURES, reason));
        }
        unmatched = route("other", UNMATCHED);
    }

    /** Registers a route, with every series initialized to 0. */
    public RouteMeter route(String method, String template) {
        LongAdder[] byClass = new LongAdder[RouteMeter.STATUS_CLASSES.length];
        for (int i = 0; i < RouteMeter.STATUS_CLASSES.length; i++) {
            byClass[i] = metrics.counter(MetricsCatalog.HTTP_REQUESTS, method, template, RouteMeter.STATUS_CLASSES[i]);
        }
        return new RouteMeter(
                byClass,
                metrics.histogram(MetricsCatalog.HTTP_DURATION, HistogramBuckets.LATENCY, method, template),
                sizes.computeIfAbsent(method, this::sizeMeter));
    }

    private SizeMeter sizeMeter(String method) {
        return new SizeMeter(
                metrics.histogram(MetricsCatalog.HTTP_REQUEST_SIZE, HistogramBuckets.BYTES, method),
                metrics.histogram(MetricsCatalog.HTTP_RESPONSE_SIZE, HistogramBuckets.BYTES, method));
    }

    /** Returns the meter for requests that match no route. */
    public RouteMeter unmatched() {
        return unmatched;
    }

    public void rejectedAsOverload() {
        overload.increment();
    }

    public void rejectedAsTooLarge() {
        bodyTooLarge.increment();
    }

    public void rejectedByRate() {
        rateLimit.increment();
    }

    public void authFailed(String reason) {
        authFailures.get(reason).increment();
    }
}
