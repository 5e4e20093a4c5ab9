package io.raftkv.metrics;

import io.raftkv.metrics.HttpMetrics.SizeMeter;
import java.util.concurrent.atomic.LongAdder;

/** The series of one route. */
public final class RouteMeter {
    private final LongAdder[] byClass;
    private final AdderHistogram duration;
    private final SizeMeter sizes;

    RouteMeter(LongAdder[] byClass, AdderHistogram duration, SizeMeter sizes) {
        this.byClass = byClass;
        this.duration = duration;
        this.sizes = sizes;
    }

    /** A request that took as long as its client wanted: its time and size say nothing about the node. */
    public void finished(int status) {
        // Not an answer at all, such as a connection lost before one: the server did not deliver.
        int statusClass = status >= 200 && status < 600 ? status / 100 - 2 : HttpMetrics.STATUS_CLASSES.length - 1;
        byClass[statusClass].increment();
    }

    public void finished(int status, long nanos, long requestBytes, long responseBytes) {
        finished(status);
        duration.observe(nanos);
        sizes.request().observe(requestBytes);
        sizes.response().observe(responseBytes);
    }
}
