package io.raftkv.command;

import io.raftkv.util.Check;
import java.time.Duration;

/** For how long a put wants its key to live. */
public sealed interface ExpiryPolicy {
    /** For so long on the service clock. */
    record Ttl(long millis) implements ExpiryPolicy {
        public static final Duration MAX = Duration.ofDays(366);

        public Ttl {
            Check.argument(millis > 0 && millis <= MAX.toMillis(), "invalid TTL: %s ms", millis);
        }
    }

    /** As long as this session. */
    record Session(long id) implements ExpiryPolicy {
        public Session {
            Check.argument(id > 0, "invalid session ID: %s", id);
        }
    }
}
