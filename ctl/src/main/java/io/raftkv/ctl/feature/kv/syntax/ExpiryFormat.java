package io.raftkv.ctl.feature.kv.syntax;

import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;

/** Formats key expiry information for display. */
public final class ExpiryFormat {
    /** The heading of the column whose cells {@link #of} formats. */
    public static final String HEADING = "EXPIRES";

    private ExpiryFormat() {}

    /** @return {@code null} for a key that does not expire and has no holder */
    public static String of(KeyTtl ttl) {
        if (ttl instanceof KeyTtl.Timed timed) {
            return "in " + HumanDuration.format(Duration.ofMillis(timed.leftMillis()));
        }
        if (ttl instanceof KeyTtl.Held held) {
            return "never (held by session " + held.session() + ")";
        }
        return ttl instanceof KeyTtl.OfSession session ? "with session " + session.id() : null;
    }

    /** @param cause the agent's reason for a deletion that no client requested */
    public static String ofCause(String cause) {
        return "(" + (cause.equals("session") ? "session ended" : cause) + ")";
    }

    /** Formats a key count, such as {@code 1 key has} or {@code 2 keys have}. */
    public static String keys(long count, String singular, String plural) {
        return count == 1 ? "1 key " + singular : count + " keys " + plural;
    }
}
