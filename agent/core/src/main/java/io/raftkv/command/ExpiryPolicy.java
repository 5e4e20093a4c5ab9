package io.raftkv.command;

import io.raftkv.util.Check;
import java.time.Duration;

/** Specifies when a put's key expires: after a TTL, or with a session. */
public sealed interface ExpiryPolicy {
    /** The key expires after this duration on the service clock. */
    record Ttl(long millis) implements ExpiryPolicy {
        public static final Duration MAX = Duration.ofDays(366);

        public Ttl {
            Check.argument(millis > 0 && millis <= MAX.toMillis(), "invalid TTL: %s ms", millis);
        }
    }

    /** The key expires when this session ends. */
    record Session(long id) implements ExpiryPolicy {
        public Session {
            Check.argument(id > 0, "invalid session ID: %s", id);
        }
    }
}
