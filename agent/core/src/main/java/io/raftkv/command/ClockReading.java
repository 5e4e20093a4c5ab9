package io.raftkv.command;

import io.raftkv.util.Check;

/**
 * A reading of the leader's service clock, which counts the milliseconds during which the cluster had a working leader.
 * See {@code agent/docs/adr/0008-service-clock.md}.
 *
 * @param term the leader's term. A reading is valid only in its own term, because the next leader's clock may start a
 *     few seconds earlier
 */
public record ClockReading(long term, long millis) {
    /** The reading on a node whose service clock is not running. */
    public static final ClockReading NONE = new ClockReading(0, 0);

    public ClockReading {
        Check.argument(term >= 0, "term is negative: %s", term);
        Check.argument(millis >= 0, "the service clock is negative: %s", millis);
    }
}
