package io.raftkv.ctl.base.output;

import io.raftkv.api.ExitCode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The time range given by {@code --since} and {@code --until}. Each bound is a {@link HumanTime}, {@code now} or a
 * whole day. A time of day is resolved relative to the other bound, so {@code --since 23:00 --until 01:00} spans one
 * night.
 *
 * @param until the exclusive end
 */
public record TimeRange(Instant since, Instant until) {
    /** The accepted formats, for the help text of both options. */
    public static final String FORMATS_HELP =
            "an age such as 12h, or a time such as 02:00, \"yesterday 23:00\" or \"2026-01-02 03:04\"";

    /** Times of day that are further apart than this across midnight were probably given in the wrong order. */
    private static final Duration MAX_OVERNIGHT_LENGTH = Duration.ofHours(18);

    private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d?-\\d\\d?|\\d\\d?\\.\\d\\d?\\.\\d{4}");

    /**
     * @param since the option's value, or {@code null} to start {@code defaultLength} before the end
     * @param until the option's value, or {@code null} for the current time
     * @return a range that ends no later than the current time
     * @throws CtlException if a value is not a valid time or the range is empty
     */
    public static TimeRange parse(String since, String until, Duration defaultLength, Instant now, ZoneId zone) {
        TimeRange requested = until == null
                ? new TimeRange(since == null ? now.minus(defaultLength) : start(since, now, zone), now)
                : parseBounded(since, until, defaultLength, now, zone);
        if (requested.since.isAfter(now)) {
            throw new CtlException(ExitCode.USAGE, "--since is in the future: " + format(requested.since, zone));
        }
        if (!requested.until.isAfter(requested.since)) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "--until (" + format(requested.until, zone) + ") must be later than --since ("
                            + format(requested.since, zone) + ")");
        }
        return requested.until.isAfter(now) ? new TimeRange(requested.since, now) : requested;
    }

    /** Parses {@code --since} for an open-ended range. */
    public static Instant start(String since, Instant now, ZoneId zone) {
        return parseOption(
                "--since",
                () -> TimeOfDay.parse(since, zone)
                        .map(time -> time.latestAtOrBefore(now).toInstant())
                        .or(() -> day(since, now, zone)
                                .map(day -> day.atStartOfDay(zone).toInstant()))
                        .orElseGet(() -> moment(since, now, zone)));
    }

    private static Instant end(String until, Instant now, ZoneId zone) {
        return parseOption(
                "--until",
                () -> TimeOfDay.parse(until, zone)
                        .map(time -> laterOffsetInstant(time.latestAtOrBefore(now)))
                        .or(() -> day(until, now, zone)
                                .map(day -> day.plusDays(1).atStartOfDay(zone).toInstant()))
                        .orElseGet(() -> moment(until, now, zone)));
    }

    private static TimeRange parseBounded(
            String since, String until, Duration defaultLength, Instant now, ZoneId zone) {
        Instant end = end(until, now, zone);
        if (since == null) {
            return new TimeRange((end.isAfter(now) ? now : end).minus(defaultLength), end);
        }
        Optional<TimeOfDay> first = TimeOfDay.parse(since, zone);
        Optional<TimeOfDay> last = TimeOfDay.parse(until, zone);
        if (first.isPresent() && last.isPresent()) {
            return between(first.get(), last.get(), now);
        }
        Instant start = start(since, first.isPresent() && end.isBefore(now) ? end : now, zone);
        boolean age = HumanTime.isAge(since);
        return new TimeRange(
                start,
                last.isEmpty() || age ? end : laterOffsetInstant(last.get().firstAfter(start)));
    }

    /** Returns the range in progress if it ends today, and otherwise the most recent completed range. */
    private static TimeRange between(TimeOfDay first, TimeOfDay last, Instant now) {
        ZonedDateTime start = first.latestAtOrBefore(now);
        ZonedDateTime end = last.firstAfter(start.toInstant());
        if (end.toLocalDate().isAfter(LocalDate.ofInstant(now, last.zone()))) {
            start = first.on(start.toLocalDate().minusDays(1));
            end = last.firstAfter(start.toInstant());
        }
        if (!last.time().isAfter(first.time()) && Duration.between(start, end).compareTo(MAX_OVERNIGHT_LENGTH) > 0) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "--until (" + last.time() + ") must be later than --since (" + first.time() + ")",
                    "if the period spans two days, specify the first day: --since \"yesterday " + first.time() + "\"");
        }
        return new TimeRange(start.toInstant(), laterOffsetInstant(end));
    }

    /**
     * Resolves an ambiguous end time to its later offset, so that the range covers both occurrences of an hour that DST
     * repeats.
     */
    private static Instant laterOffsetInstant(ZonedDateTime end) {
        return end.withLaterOffsetAtOverlap().toInstant();
    }

    private static Optional<LocalDate> day(String text, Instant now, ZoneId zone) {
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

    private static Instant moment(String text, Instant now, ZoneId zone) {
        return text.strip().equalsIgnoreCase("now") ? now : HumanTime.parse(text, now, zone);
    }

    private static Instant parseOption(String option, Supplier<Instant> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new CtlException(ExitCode.USAGE, option + ": " + e.getMessage(), null, e);
        }
    }

    private static String format(Instant time, ZoneId zone) {
        return DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss").format(time.atZone(zone));
    }

    public Duration length() {
        return Duration.between(since, until);
    }

    public boolean contains(Instant time) {
        return !time.isBefore(since) && time.isBefore(until);
    }

    /** A time without a date, such as {@code 02:00}, {@code 2am} or {@code 02:00 UTC}. */
    private record TimeOfDay(LocalTime time, ZoneId zone) {
        private static final Pattern FORM = Pattern.compile(
                "(?i)([01]?\\d|2[0-3])(?::([0-5]\\d)(?::([0-5]\\d))?)? *(?:([ap])\\.?m\\.?)? *(z|utc|gmt)?");

        static Optional<TimeOfDay> parse(String text, ZoneId zone) {
            Matcher parts = FORM.matcher(text.strip());
            if (!parts.matches() || (parts.group(2) == null && parts.group(4) == null)) {
                return Optional.empty();
            }
            int hour = Integer.parseInt(parts.group(1));
            if (parts.group(4) != null) {
                hour = hour % 12 + (parts.group(4).equalsIgnoreCase("p") ? 12 : 0);
            }
            LocalTime time = LocalTime.of(hour, number(parts.group(2)), number(parts.group(3)));
            return Optional.of(new TimeOfDay(time, parts.group(5) == null ? zone : ZoneOffset.UTC));
        }

        private static int number(String digits) {
            return digits == null ? 0 : Integer.parseInt(digits);
        }

        ZonedDateTime on(LocalDate day) {
            ZonedDateTime moment = ZonedDateTime.of(day, time, zone);
            boolean skipped = !moment.toLocalTime().equals(time);
            // A time in a DST gap resolves to the instant of the transition.
            return skipped
                    ? zone.getRules()
                            .getTransition(day.atTime(time))
                            .getInstant()
                            .atZone(zone)
                    : moment;
        }

        ZonedDateTime latestAtOrBefore(Instant limit) {
            LocalDate day = LocalDate.ofInstant(limit, zone);
            return on(day).toInstant().isAfter(limit) ? on(day.minusDays(1)) : on(day);
        }

        ZonedDateTime firstAfter(Instant limit) {
            LocalDate day = LocalDate.ofInstant(limit, zone);
            boolean later = time.isAfter(LocalTime.ofInstant(limit, zone));
            return on(later ? day : day.plusDays(1));
        }
    }
}
