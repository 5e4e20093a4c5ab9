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
 * The exchanges in progress. Limits their number, and ends those whose time is over. One pass over all of them is
 * cheaper than one timer for each. Those that wait for a change are parked: they have a limit of their own.
 */
public final class InFlightRequests {
    /** Above this number, requests are refused as overload, whatever {@code limits.max_connections} allows. */
    static final int EXCHANGES_MAX = 4096;

    private final Set<Exchange> exchanges = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private final Set<Exchange> parked = ConcurrentHashMap.newKeySet();
    private final Duration timeout;
    private final int parkedMax;

    /** @param parkedMax {@code watch.max_streams} */
    public InFlightRequests(Duration timeout, int parkedMax) {
        this.timeout = timeout;
        this.parkedMax = parkedMax;
    }

    /** @throws ApiException OVERLOADED */
    synchronized void park(Exchange exchange) {
        if (parked.size() >= parkedMax) {
            throw new ApiException(
                    ErrorCode.OVERLOADED,
                    "more than watch.max_streams = " + parkedMax + " watches and waiting requests");
        }
        parked.add(exchange);
        remove(exchange);
        exchange.park();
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

    /**
     * Requests for keys and values that came before a moment of {@link System#nanoTime} and are not answered yet.
     */
    public int dataRequestsBefore(long nanos) {
        int data = 0;
        for (Exchange exchange : exchanges) {
            Route route = exchange.route();
            data += route != null && route.isData() && exchange.startNanos() - nanos < 0 ? 1 : 0;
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
            // Waiting has no limit here, but sending the body and taking the answer have.
            if (exchange.hasResponded() || exchange.isReadingBody()) {
                expireIfTimedOut(exchange, now);
            }
        }
    }

    private void expireIfTimedOut(Exchange exchange, long now) {
        Duration limit = limit(exchange.route());
        if (now - exchange.startNanos() > limit.toNanos()) {
            exchange.expire(limit);
        }
    }

    private Duration limit(Route route) {
        return route != null && route.timeoutMin().compareTo(timeout) > 0 ? route.timeoutMin() : timeout;
    }
}
