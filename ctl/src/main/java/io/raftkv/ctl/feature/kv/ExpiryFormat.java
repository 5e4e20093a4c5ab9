package io.raftkv.ctl.feature.kv;

import io.raftkv.ctl.base.client.KeyTtl;
import io.raftkv.ctl.base.output.HumanDuration;
import java.time.Duration;

/** How keys end, for people. */
final class ExpiryFormat {
    /** Of the column that {@link #of} fills. */
    static final String HEADING = "EXPIRES";

    private ExpiryFormat() {}

    /** @return {@code null} for a key that stays */
    static String of(KeyTtl ttl) {
        if (ttl instanceof KeyTtl.Timed timed) {
            return "in " + HumanDuration.format(Duration.ofMillis(timed.leftMillis()));
        }
        return ttl instanceof KeyTtl.OfSession session ? "with session " + session.id() : null;
    }

    /** @param cause why a key went that no client deleted, as an agent names it */
    static String ofCause(String cause) {
        return "(" + (cause.equals("session") ? "session ended" : cause) + ")";
    }

    /** For example {@code 1 key has}, {@code 2 keys have}. */
    static String keys(long count, String singular, String plural) {
        return count == 1 ? "1 key " + singular : count + " keys " + plural;
    }
}
