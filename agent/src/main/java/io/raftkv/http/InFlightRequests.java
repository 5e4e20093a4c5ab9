package io.raftkv.http;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the exchanges in progress, limits their number and times them out. One periodic sweep is cheaper than a timer
 * per exchange. Exchanges that wait for a change are parked and have a separate limit.
 */
public final class InFlightRequests {
    /** Requests above this count are rejected as overload, regardless of {@code limits.max_connections}. */
    static final int EXCHANGES_MAX = 4096;

    private final Set<Exchange> exchanges = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private final Set<Exchange> parked = ConcurrentHashMap.newKeySet();
    private final Duration timeout;
    private final int parkedMax;
    /** Watches that share a parked exchange. */
    private final AtomicInteger multiplexedWatches = new AtomicInteger();

    /** @param parkedMax {@code watch.max_streams} */
    public InFlightRequests(Duration timeout, int parkedMax) {
        this.timeout = timeout;
        this.parkedMax = parkedMax;
    }

    /** @throws ApiException OVERLOADED */
    synchronized void park(Exchange exchange) {
        requireParkingSpace();
        parked.add(exchange);
        remove(exchange);
        exchange.park();
    }

    /** @throws ApiException OVERLOADED */
    public synchronized void addMultiplexedWatch() {
        requireParkingSpace();
        multiplexedWatches.incrementAndGet();
    }

    public void removeMultiplexedWatch() {
        multiplexedWatches.decrementAndGet();
    }

    private void requireParkingSpace() {
        if (parked.size() + multiplexedWatches.get() >= parkedMax) {
            throw new ApiException(
                    ErrorCode.OVERLOADED,
                    "more than watch.max_streams = " + parkedMax + " watches and waiting requests");
        }
    }

    public int parked() {
        return parked.size();
    }

    void add(Exchange exchange) {
        count.incrementAndGet();
        exchanges.add(exchange);
    }

    void remove(Exchange exchange) {
        if (exchanges.remove(exchange)) {
            count.decrementAndGet();
        } else {
            parked.remove(exchange);
        }
    }

    public int count() {
        return count.get();
    }

    /** Returns the number of pending key-value requests that arrived before the given {@link System#nanoTime} value. */
    public int dataRequestsBefore(long nanos) {
        int data = 0;
        for (Exchange exchange : exchanges) {
            Route route = exchange.route();
            data += route != null
                            && route.isData()
                            && route.protocol().clientsFailOver()
                            && exchange.startNanos() - nanos < 0
                    ? 1
                    : 0;
        }
        return data;
    }

    Set<ClientSocket> busySockets() {
        return Stream.concat(exchanges.stream(), parked.stream())
                .map(exchange -> exchange.connection().socket())
                .collect(Collectors.toSet());
    }

    public void sweep() {
        long now = System.nanoTime();
        for (Exchange exchange : exchanges) {
            expireIfTimedOut(exchange, now);
        }
        for (Exchange exchange : parked) {
            // The wait itself has no timeout here, but reading the body and writing the response do.
            if (exchange.hasResponded() || exchange.requestBody().isBeingRead()) {
                expireIfTimedOut(exchange, now);
            }
        }
    }

    private void expireIfTimedOut(Exchange exchange, long now) {
        Duration limit = limit(exchange.route());
        if (now - exchange.startNanos() > limit.toNanos()) {
            exchange.response().expire(limit);
        }
    }

    private Duration limit(Route route) {
        return route != null && route.timeoutMin().compareTo(timeout) > 0 ? route.timeoutMin() : timeout;
    }
}
