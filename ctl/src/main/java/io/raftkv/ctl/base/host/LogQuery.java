package io.raftkv.ctl.base.host;

import io.raftkv.util.Check;
import java.time.Duration;
import java.util.Optional;

/**
 * Which lines of a service's log.
 *
 * @param since only those not older than this, by the host's clock
 * @param until only those older than this
 * @param linesMax the newest of them
 * @param follow go on with new ones, until the process is stopped
 */
public record LogQuery(Optional<Duration> since, Optional<Duration> until, int linesMax, boolean follow) {
    /** As a number of lines: no limit. */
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
