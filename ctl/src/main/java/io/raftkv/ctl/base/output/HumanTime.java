package io.raftkv.ctl.base.output;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses human-readable times, such as {@code 2026-12-17T02:00:00Z}, {@code 2026-12-17 03:00}, {@code 2h ago} and
 * {@code 14:30}.
 */
public final class HumanTime {
    /** Matches a relative time. The word "ago" is optional because all requested times are in the past. */
    private static final Pattern AGE = Pattern.compile("(\\d+\\s*[A-Za-z].*?)(?i: +ago)?");

    private static final Pattern TIME_OF_DAY =
            Pattern.compile("(?:(?i:(today|yesterday)) +)?((?:[01]?\\d|2[0-3]):[0-5]\\d(?::[0-5]\\d)?)");
    private static final Pattern DOTTED_DATE = Pattern.compile("^(\\d\\d)\\.(\\d\\d)\\.(\\d{4}),? +(\\d\\d:)");

    /** Matches a single-digit day, month or hour. */
    private static final Pattern SINGLE_DIGIT =
            Pattern.compile("(?<![\\d:+-])\\d(?=\\.\\d\\d?\\.\\d{4}|\\.\\d{4},? |:\\d\\d)");

    private static final Pattern DATE_AND_TIME = Pattern.compile("(\\d{4}-\\d\\d-\\d\\d)(?:[Tt]| +)(\\d\\d:[\\d:.]+)"
            + " *((?i:|z|utc|gmt)|[+-]\\d\\d(?::?\\d\\d(?::\\d\\d)?)?)");

    private HumanTime() {}

    /**
     * @param zone the zone to use if the text specifies none
     * @return the instant; relative times are truncated to milliseconds
     * @throws IllegalArgumentException if the format is not supported, or the local time is ambiguous or nonexistent in
     *     the zone
     */
    public static Instant parse(String text, Instant now, ZoneId zone) {
        String input = text.strip();
        Matcher age = AGE.matcher(input);
        if (age.matches()) {
            return subtractAge(now, age.group(1));
        }
        String iso =
                iso(resolveDate(SINGLE_DIGIT.matcher(input).replaceAll("0$0"), LocalDateTime.ofInstant(now, zone)));
        try {
            return OffsetDateTime.parse(iso).toInstant();
        } catch (DateTimeException withoutZone) {
            return parseLocal(input, iso, zone);
        }
    }

    static boolean isAge(String text) {
        return AGE.matcher(text.strip()).matches();
    }

    /** Resolves a time of day to its most recent occurrence. A dotted date is read as day first in every locale. */
    private static String resolveDate(String input, LocalDateTime now) {
        Matcher day = TIME_OF_DAY.matcher(input);
        if (day.matches()) {
            LocalTime time = LocalTime.parse(day.group(2));
            boolean yesterday = "yesterday".equalsIgnoreCase(day.group(1))
                    || day.group(1) == null && time.isAfter(now.toLocalTime());
            return now.toLocalDate().minusDays(yesterday ? 1 : 0) + "T" + time;
        }
        return DOTTED_DATE.matcher(input).replaceFirst("$3-$2-$1 $4");
    }

    private static Instant subtractAge(Instant now, String age) {
        try {
            return now.minus(HumanDuration.parse(age)).truncatedTo(ChronoUnit.MILLIS);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("'" + age + "' ago is too far in the past", e);
        }
    }

    /**
     * Normalizes to ISO 8601, with a T before the time, no space after it, and either Z or an offset such as +01:00.
     */
    private static String iso(String input) {
        Matcher parts = DATE_AND_TIME.matcher(input);
        if (!parts.matches()) {
            return input;
        }
        String zone = parts.group(3).toUpperCase(Locale.ROOT);
        if (zone.equals("UTC") || zone.equals("GMT")) {
            zone = "Z";
        }
        return parts.group(1) + "T" + parts.group(2)
                + zone.replaceFirst("^([+-]\\d\\d)$", "$1:00").replaceFirst("^([+-]\\d\\d)(\\d\\d)$", "$1:$2");
    }

    private static Instant parseLocal(String input, String iso, ZoneId zone) {
        LocalDateTime time;
        try {
            time = LocalDateTime.parse(iso);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'" + input
                            + "' is not a time; use a value such as 2026-12-17T02:00:00Z, \"2026-12-17 03:00\" or"
                            + " \"2h ago\"",
                    e);
        }
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw new IllegalArgumentException(
                    "'" + input + "' " + (offsets.isEmpty() ? "does not exist" : "occurs twice") + " in " + zone
                            + " because of a clock change; specify the time in UTC, with a trailing Z");
        }
        return time.toInstant(offsets.get(0));
    }
}
