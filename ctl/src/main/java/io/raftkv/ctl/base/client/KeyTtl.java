package io.raftkv.ctl.base.client;

import io.raftkv.api.kv.SessionApi;
import io.raftkv.command.ExpiryPolicy;
import java.time.Duration;
import java.util.Optional;

/** For how long a key stays if nobody deletes it. */
public sealed interface KeyTtl {
    KeyTtl PERMANENT = new Permanent();

    /** What a put needs to write the key again with the time that it has left, as near as an agent accepts. */
    default Optional<Duration> ttl() {
        return Optional.empty();
    }

    /** A ttl as a query and a batch take it. */
    static String format(Duration ttl) {
        return ttl.toMillis() + "ms";
    }

    /** Until somebody deletes it. */
    record Permanent() implements KeyTtl {}

    /** @param leftMillis on the cluster's service clock; 0 for a key whose end is under way */
    record Timed(long leftMillis) implements KeyTtl {
        @Override
        public Optional<Duration> ttl() {
            long millis = Math.min(leftMillis, ExpiryPolicy.Ttl.MAX.toMillis());
            return Optional.of(Duration.ofMillis(Math.max(SessionApi.TTL_MIN.toMillis(), millis)));
        }
    }

    /** As long as a session. Such a key says that its owner is alive, so only the owner may write it again. */
    record OfSession(String id) implements KeyTtl {}
}
