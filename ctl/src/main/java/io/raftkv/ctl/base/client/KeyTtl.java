package io.raftkv.ctl.base.client;

import io.raftkv.api.kv.SessionApi;
import io.raftkv.command.ExpiryPolicy;
import java.time.Duration;
import java.util.Optional;

/** Describes when a key expires: never, after a TTL, or with a session. */
public sealed interface KeyTtl {
    KeyTtl PERMANENT = new Permanent();

    /** Returns the TTL for rewriting the key with its remaining time, clamped to the range that an agent accepts. */
    default Optional<Duration> ttl() {
        return Optional.empty();
    }

    /** Formats a TTL for a query parameter or a batch. */
    static String format(Duration ttl) {
        return ttl.toMillis() + "ms";
    }

    /** A key that never expires. */
    record Permanent() implements KeyTtl {}

    /**
     * A key with its own TTL.
     *
     * @param leftMillis the remaining time on the service clock; 0 if the key is being expired
     */
    record Timed(long leftMillis) implements KeyTtl {
        @Override
        public Optional<Duration> ttl() {
            long millis = Math.min(leftMillis, ExpiryPolicy.Ttl.MAX.toMillis());
            return Optional.of(Duration.ofMillis(Math.max(SessionApi.TTL_MIN.toMillis(), millis)));
        }
    }

    /** A key that expires with a session. It signals that its owner is alive, so only the owner may rewrite it. */
    record OfSession(String id) implements KeyTtl {}

    /** A key that a session has locked through the Consul API. The key remains when the session ends. */
    record Held(String session) implements KeyTtl {}
}
