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
    static String of(KeyTtl life) {
        if (life instanceof KeyTtl.Timed timed) {
            return "in " + HumanDuration.of(Duration.ofMillis(timed.leftMillis()));
        }
        return life instanceof KeyTtl.OfSession session ? "with session " + session.id() : null;
    }

    /** @param cause why a key went that no client deleted, as an agent names it */
    static String ofCause(String cause) {
        return "(" + (cause.equals("session") ? "session ended" : cause) + ")";
    }

    /** For example {@code 1 key has}, {@code 2 keys have}. */
    static String keys(long count, String one, String many) {
        return count == 1 ? "1 key " + one : count + " keys " + many;
    }
}
