package io.raftkv.http;

import io.raftkv.http.connection.ClientSocket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Tracks the exchanges in progress and times them out. One periodic sweep is cheaper than a timer per exchange.
 * Exchanges that wait for a change are parked.
 */
public final class InFlightRequests {
    /** Limits the wait of a queued RPC whose client has set no deadline. */
    private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(1);

    private final Set<Exchange> exchanges = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private final Set<Exchange> parked = ConcurrentHashMap.newKeySet();
    private final Duration timeout;
    private volatile long lastDataNanos = System.nanoTime() - QUEUE_TIMEOUT.toNanos();

    public InFlightRequests(Duration timeout) {
        this.timeout = timeout;
    }

    public void park(Exchange exchange) {
        parked.add(exchange);
        remove(exchange);
        exchange.park();
    }

    public int parked() {
        return parked.size();
    }

    public void add(Exchange exchange) {
        count.incrementAndGet();
        exchanges.add(exchange);
    }

    public void remove(Exchange exchange) {
        if (exchange.route() != null && exchange.route().isData()) {
            lastDataNanos = System.nanoTime();
        }
        if (exchanges.remove(exchange)) {
            count.decrementAndGet();
        } else {
            parked.remove(exchange);
        }
    }

    /** Returns the time since a key-value request last ended or began to wait. */
    public Duration sinceLastDataRequest() {
        return Duration.ofNanos(System.nanoTime() - lastDataNanos);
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

    /** Returns the sockets with a request that is not parked. */
    public Set<ClientSocket> activeSockets() {
        return socketsOf(exchanges);
    }

    public Set<ClientSocket> parkedSockets() {
        return socketsOf(parked);
    }

    private static Set<ClientSocket> socketsOf(Set<Exchange> exchanges) {
        return exchanges.stream()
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
        Duration limit = exchange.isQueued() && exchange.connection().isRpc() ? QUEUE_TIMEOUT : limit(exchange.route());
        if (now - exchange.timeoutStartNanos() > limit.toNanos()) {
            exchange.response().expire(limit);
        }
    }

    private Duration limit(Route route) {
        return route != null && route.timeoutMin().compareTo(timeout) > 0 ? route.timeoutMin() : timeout;
    }
}
