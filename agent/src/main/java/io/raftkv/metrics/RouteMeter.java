package io.raftkv.metrics;

import java.util.concurrent.atomic.LongAdder;

/** Records the request count, duration and sizes of one route. */
public final class RouteMeter {
    static final String[] STATUS_CLASSES = {"2xx", "3xx", "4xx", "5xx"};

    private final LongAdder[] byClass;
    private final AdderHistogram duration;
    private final SizeMeter sizes;

    RouteMeter(LongAdder[] byClass, AdderHistogram duration, SizeMeter sizes) {
        this.byClass = byClass;
        this.duration = duration;
        this.sizes = sizes;
    }

    /** Counts a request without its duration and size, which the client controls for watches and waiting requests. */
    public void finished(int status) {
        // A request without a response, such as on a lost connection, counts as a server error.
        int statusClass = status >= 200 && status < 600 ? status / 100 - 2 : STATUS_CLASSES.length - 1;
        byClass[statusClass].increment();
    }

    public void finished(int status, long nanos, long requestBytes, long responseBytes) {
        finished(status);
        duration.observe(nanos);
        sizes.request().observe(requestBytes);
        sizes.response().observe(responseBytes);
    }

    record SizeMeter(AdderHistogram request, AdderHistogram response) {}
}
