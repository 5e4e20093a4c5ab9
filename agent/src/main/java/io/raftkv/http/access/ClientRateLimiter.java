package io.raftkv.http.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Enforces {@code limits.rate_limit} with one token bucket per client address. A bucket holds one second's worth of
 * requests.
 */
public final class ClientRateLimiter {
    /**
     * The maximum number of tracked addresses. The least used are evicted, so a flood of addresses evades the limit but
     * cannot exhaust memory.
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
    public ClientRateLimiter(int perSecond, LongSupplier nanoClock) {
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
                .tryAcquire(now, perSecond);
    }

    /** Returns whether {@link #admit} would reject the client, without tracking the address or consuming a token. */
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

        synchronized boolean tryAcquire(long now, int perSecond) {
            if (isEmpty(now, perSecond)) {
                return false;
            }
            tokens--;
            return true;
        }
    }
}
