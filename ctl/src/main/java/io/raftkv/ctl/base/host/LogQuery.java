package io.raftkv.ctl.base.host;

import io.raftkv.util.Check;
import java.time.Duration;
import java.util.Optional;

/**
 * Selects lines from a service's log.
 *
 * @param since the maximum age, by the host's clock
 * @param until the minimum age
 * @param linesMax the maximum number of lines, counted from the newest
 * @param follow whether to stream new lines until the process is stopped
 */
public record LogQuery(Optional<Duration> since, Optional<Duration> until, int linesMax, boolean follow) {
    /** The line count that means no limit. */
    public static final int ALL = 1_000_000;

    public LogQuery {
        Check.argument(linesMax >= 0, "lines are negative: %s", linesMax);
    }

    public LogQuery(Optional<Duration> since, int linesMax, boolean follow) {
        this(since, Optional.empty(), linesMax, follow);
    }

    public static LogQuery last(int lines) {
        return new LogQuery(Optional.empty(), lines, false);
    }
}
