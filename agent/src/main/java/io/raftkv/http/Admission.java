package io.raftkv.http;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.auth.Caller;
import io.raftkv.http.LeaderClient.ForwardingMark;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.Request;

/** Rejects requests early, before any work was done for them. */
final class Admission {
    /** Enough for four followers that each forward on all their connections. */
    static final int RESERVED_FOR_MEMBERS = 1024;

    static final int RESERVED_FOR_OPERATIONS = 256;

    private final InFlight inFlight;
    private final ConnectionLimit connections;
    private final RateLimiter rateLimiter;
    private final ForwardingMark mark;

    /** @param mark by which a request is recognized that another member has already admitted */
    Admission(InFlight inFlight, ConnectionLimit connections, RateLimiter rateLimiter, ForwardingMark mark) {
        this.inFlight = inFlight;
        this.connections = connections;
        this.rateLimiter = rateLimiter;
        this.mark = mark;
    }

    /** @throws ApiException OVERLOADED or RATE_LIMITED */
    void check(Exchange exchange) {
        Request request = exchange.request();
        if (exchange.route().waits(exchange.target().query())) {
            inFlight.park(exchange);
            exchange.connection().rememberNoHeaders();
        }
        // The node that the client called has already counted this request. Here, all clients of that node would count
        // as one.
        if (mark.isProvenIn(request.getHeaders())) {
            return;
        }
        if (!rateLimiter.admit(request.getConnectionMetaData().getRemoteSocketAddress())) {
            throw new ApiException(
                    ErrorCode.RATE_LIMITED,
                    "more than limits.rate_limit = " + rateLimiter.perSecond() + " requests per second");
        }
    }

    /**
     * Limits the requests in progress; idle connections never cause a refusal. Call it after authentication, because members
     * and administrators may exceed the limit, and routes for operating the cluster may exceed it further.
     *
     * @throws ApiException OVERLOADED
     */
    void checkCapacity(Exchange exchange) {
        HttpFields headers = exchange.request().getHeaders();
        Caller caller = exchange.caller();
        boolean member = mark.canProve() ? mark.isProvenIn(headers) : ForwardingMark.isIn(headers);
        boolean authenticated = caller.kind() == Caller.Kind.TOKEN || caller.kind() == Caller.Kind.JWT;
        if (member || exchange.isFromMember()) {
            exchange.connection().socket().markAsMember();
        } else if (connections.isNearlyExhausted()) {
            exchange.responseHeader(HttpFields.CONNECTION_CLOSE);
        }
        int limit = Math.min(connections.max(), InFlight.EXCHANGES_MAX);
        if (!exchange.route().isData()) {
            limit += RESERVED_FOR_MEMBERS + RESERVED_FOR_OPERATIONS;
        } else if (member || (authenticated && caller.has(Role.ADMIN))) {
            limit += RESERVED_FOR_MEMBERS;
        }
        if (!exchange.isParked() && inFlight.count() > limit) {
            throw new ApiException(
                    ErrorCode.OVERLOADED,
                    "more than " + limit + " requests at once (limits.max_connections = " + connections.max() + ")");
        }
    }

    /**
     * The exchanges in progress. Limits their number, and ends those whose time is over. One pass over all of them is
     * cheaper than one timer for each. Those that wait for a change are parked: they have a limit of their own.
     */
    static final class InFlight {
        /** Above this number, requests are refused as overload, whatever {@code limits.max_connections} allows. */
        static final int EXCHANGES_MAX = 4096;

        private final Set<Exchange> exchanges = ConcurrentHashMap.newKeySet();
        private final AtomicInteger count = new AtomicInteger();
        private final Set<Exchange> parked = ConcurrentHashMap.newKeySet();
        private final Duration timeout;
        private final int parkedMax;

        /** @param parkedMax {@code watch.max_streams} */
        InFlight(Duration timeout, int parkedMax) {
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

        int parked() {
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

        int count() {
            return count.get();
        }

        /**
         * Requests for keys and values that came before a moment of {@link System#nanoTime} and are not answered yet.
         */
        int dataRequestsBefore(long nanos) {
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

        void sweep() {
            long now = System.nanoTime();
            for (Exchange exchange : exchanges) {
                expireIfOver(exchange, now);
            }
            for (Exchange exchange : parked) {
                // Waiting has no limit here, but sending the body and taking the answer have.
                if (exchange.isAnswered() || exchange.isReadingBody()) {
                    expireIfOver(exchange, now);
                }
            }
        }

        private void expireIfOver(Exchange exchange, long now) {
            Duration limit = limit(exchange.route());
            if (now - exchange.startNanos() > limit.toNanos()) {
                exchange.expire(limit);
            }
        }

        private Duration limit(Route route) {
            return route != null && route.timeoutMin().compareTo(timeout) > 0 ? route.timeoutMin() : timeout;
        }
    }

    /** {@code limits.rate_limit}: a token bucket per client address, one second deep. */
    static final class RateLimiter {
        /**
         * Number of addresses remembered. The least used are forgotten: a flood of addresses escapes the limit, but
         * cannot fill our memory.
         */
        private static final int ADDRESSES_MAX = 10_000;

        private static final long SECOND_NANOS = 1_000_000_000L;

        private final int perSecond;
        private final LongSupplier nanoClock;
        private final Cache<InetAddress, Bucket> buckets = Caffeine.newBuilder()
                .maximumSize(ADDRESSES_MAX)
                .expireAfterAccess(Duration.ofSeconds(10))
                .build();

        /** @param perSecond 0 for no limit */
        RateLimiter(int perSecond, LongSupplier nanoClock) {
            this.perSecond = perSecond;
            this.nanoClock = nanoClock;
        }

        int perSecond() {
            return perSecond;
        }

        boolean admit(SocketAddress client) {
            if (perSecond == 0 || !(client instanceof InetSocketAddress address)) {
                return true;
            }
            long now = nanoClock.getAsLong();
            return buckets.get(address.getAddress(), ignored -> new Bucket(now, perSecond))
                    .take(now, perSecond);
        }

        /** Whether {@link #admit} would say no. Remembers no address, and takes nothing. */
        boolean isExhausted(InetSocketAddress client) {
            Bucket bucket = buckets.getIfPresent(client.getAddress());
            return bucket != null && bucket.isEmpty(nanoClock.getAsLong(), perSecond);
        }

        private static final class Bucket {
            private long refilledNanos;
            private double tokens;

            Bucket(long now, int tokens) {
                this.refilledNanos = now;
                this.tokens = tokens;
            }

            synchronized boolean isEmpty(long now, int perSecond) {
                long elapsed = Math.max(0, now - refilledNanos);
                tokens = Math.min(perSecond, tokens + (double) elapsed * perSecond / SECOND_NANOS);
                refilledNanos += elapsed;
                return tokens < 1;
            }

            synchronized boolean take(long now, int perSecond) {
                if (isEmpty(now, perSecond)) {
                    return false;
                }
                tokens--;
                return true;
            }
        }
    }
}
