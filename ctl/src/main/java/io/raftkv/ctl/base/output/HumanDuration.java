package io.raftkv.ctl.base.output;

import io.raftkv.config.ValueParsers;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * Parses and formats human-readable durations, such as {@code 1h30m}, {@code 7 days}, {@code 5min} and {@code 250ms}.
 */
public final class HumanDuration {
    /** Matches weeks, which the agent's configuration parser does not support. */
    private static final Pattern WEEKS = Pattern.compile("(?i)(\\d{1,9})\\s*(?:w|weeks?)(?![A-Za-z])");

    private HumanDuration() {}

    /** @throws IllegalArgumentException if the text is not a sum of whole numbers with units */
    public static Duration parse(String text) {
        try {
            return ValueParsers.duration(
                    WEEKS.matcher(text).replaceAll(weeks -> 7 * Long.parseLong(weeks.group(1)) + "d"));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a duration; use a value such as 500ms, 30s, 1h30m or 7d", e);
        }
    }

    /**
     * Formats a duration in its largest unit, plus the next unit where significant: {@code 12d}, {@code 3h12m},
     * {@code 4.2s}.
     */
    public static String format(Duration duration) {
        long seconds = duration.toSeconds();
        if (seconds < 1) {
            return duration.toMillis() + "ms";
        }
        if (seconds < 10) {
            return seconds + "." + duration.toMillisPart() / 100 + "s";
        }
        if (seconds < 60) {
            return seconds + "s";
        }
        if (seconds < 3600) {
            return seconds / 60 + "m" + (seconds % 60 == 0 ? "" : seconds % 60 + "s");
        }
        if (seconds < 86_400) {
            return seconds / 3600 + "h" + (seconds % 3600 / 60 == 0 ? "" : seconds % 3600 / 60 + "m");
        }
        return seconds / 86_400 + "d";
    }

    public static String formatMillis(long millis) {
        return format(Duration.ofMillis(millis));
    }
}
