package io.raftkv.ctl.base.output;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses human-readable times, such as {@code 2026-12-17T02:00:00Z}, {@code 2026-12-17 03:00}, {@code 2h ago},
 * {@code 14:30 UTC} and {@code today}. A dotted date is read as day first in every locale.
 */
public final class HumanTime {
    /** Matches a relative time. The word "ago" is optional because all requested times are in the past. */
    private static final Pattern AGE = Pattern.compile("(\\d+\\s*[A-Za-z].*?)(?i: +ago)?");

    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d?-\\d\\d?|\\d\\d?\\.\\d\\d?\\.\\d{4}");

    private static final Pattern DAY_AND_TIME =
            Pattern.compile("(?i)(today|yesterday|" + DATE.pattern() + ")(?:t|,? +)(.+)");

    /** The day, minute or second that a text names. Both ends are inclusive, and they are equal for an age. */
    private record Span(Instant first, Instant last) {}

    private HumanTime() {}

    /**
     * Returns the start of the day, minute or second that was typed. A time of day means its most recent occurrence.
     *
     * @param zone the zone to use if the text specifies none
     * @return the instant; relative times are truncated to milliseconds
     * @throws IllegalArgumentException if the format is not supported, or the local time is ambiguous or nonexistent in
     *     the zone
     */
    public static Instant parse(String text, Instant now, ZoneId zone) {
        return span(text.strip(), now, zone).first();
    }

    /** Like {@link #parse}, but returns the last millisecond of the day, minute or second that was typed. */
    public static Instant parseInclusiveEnd(String text, Instant now, ZoneId zone) {
        Span span = span(text.strip(), now, zone);
        return Collections.max(List.of(span.first(), span.last().truncatedTo(ChronoUnit.MILLIS)));
    }

    private static Span span(String input, Instant now, ZoneId zone) {
        if (input.equalsIgnoreCase("now")) {
            return new Span(now, now);
        }
        Optional<LocalDate> day = day(input, now, zone);
        if (day.isPresent()) {
            return new Span(
                    day.get().atStartOfDay(zone).toInstant(),
                    day.get().plusDays(1).atStartOfDay(zone).toInstant().minusNanos(1));
        }
        Matcher dated = DAY_AND_TIME.matcher(input);
        boolean hasDay = dated.matches();
        Optional<TimeOfDay> time = TimeOfDay.parse(hasDay ? dated.group(2) : input, zone);
        if (time.isPresent()) {
            LocalDate date = hasDay
                    ? day(dated.group(1), now, time.get().zone()).orElseThrow()
                    : time.get().latestAtOrBefore(now).toLocalDate();
            Instant first = unambiguous(
                    input, date.atTime(time.get().time()), time.get().zone());
            return new Span(first, first.plus(time.get().precision()).minusNanos(1));
        }
        Matcher age = AGE.matcher(input);
        if (age.matches()) {
            Instant instant = subtractAge(now, age.group(1));
            return new Span(instant, instant);
        }
        throw new IllegalArgumentException("'" + input
                + "' is not a time; use a value such as 2026-12-17T02:00:00Z, \"2026-12-17 03:00\" or \"2h ago\"");
    }

    static boolean isAge(String text) {
        return AGE.matcher(text.strip()).matches();
    }

    /** Returns empty unless the text names a whole day. */
    static Optional<LocalDate> day(String text, Instant now, ZoneId zone) {
        String input = text.strip().toLowerCase(Locale.ROOT);
        if (input.equals("today") || input.equals("yesterday")) {
            return Optional.of(LocalDate.ofInstant(now, zone).minusDays(input.equals("today") ? 0 : 1));
        }
        if (!DATE.matcher(input).matches()) {
            return Optional.empty();
        }
        String[] parts = input.split("[-.]");
        int year = input.contains("-") ? 0 : 2;
        try {
            return Optional.of(LocalDate.of(
                    Integer.parseInt(parts[year]), Integer.parseInt(parts[1]), Integer.parseInt(parts[2 - year])));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("'" + input + "' is not a valid date", e);
        }
    }

    private static Instant subtractAge(Instant now, String age) {
        try {
            return now.minus(HumanDuration.parse(age)).truncatedTo(ChronoUnit.MILLIS);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("'" + age + "' ago is too far in the past", e);
        }
    }

    private static Instant unambiguous(String input, LocalDateTime time, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw new IllegalArgumentException(
                    "'" + input + "' " + (offsets.isEmpty() ? "does not exist" : "occurs twice") + " in " + zone
                            + " because of a clock change; specify the time in UTC, with a trailing Z");
        }
        return time.toInstant(offsets.get(0));
    }
}
