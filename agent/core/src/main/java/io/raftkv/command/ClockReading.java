package io.raftkv.command;

import io.raftkv.util.Check;

/**
 * What the service clock of a leader showed. That clock counts the milliseconds during which the cluster had a leader that
 * could act: {@code agent/docs/adr/0008-service-clock.md}.
 *
 * @param term of that leader. The next one may begin a few seconds earlier, so a reading counts in its own term only
 */
public record ClockReading(long term, long millis) {
    /** Of a node whose clock does not run. */
    public static final ClockReading NONE = new ClockReading(0, 0);

    public ClockReading {
        Check.argument(term >= 0, "term is negative: %s", term);
        Check.argument(millis >= 0, "the service clock is negative: %s", millis);
    }
}
