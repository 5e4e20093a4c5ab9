package io.raftkv.ctl.base.output;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The time range given by {@code --since} and {@code --until}. Each bound is a {@link HumanTime}.
 * A time of day is resolved relative to the other bound, so {@code --since 23:00 --until 01:00} spans one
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
            throw CtlException.usage("--since is in the future: " + format(requested.since, zone));
        }
        if (!requested.until.isAfter(requested.since)) {
            throw CtlException.usage("--until (" + format(requested.until, zone) + ") must be later than --since ("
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
                        .orElseGet(() -> HumanTime.parse(since, now, zone)));
    }

    private static Instant end(String until, Instant now, ZoneId zone) {
        return parseOption(
                "--until",
                () -> TimeOfDay.parse(until, zone)
                        .map(time -> laterOffsetInstant(time.latestAtOrBefore(now)))
                        .or(() -> HumanTime.day(until, now, zone)
                                .map(day -> day.plusDays(1).atStartOfDay(zone).toInstant()))
                        .orElseGet(() -> HumanTime.parse(until, now, zone)));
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
            throw CtlException.usage(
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

    private static Instant parseOption(String option, Supplier<Instant> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw CtlException.usage(option + ": " + e.getMessage(), e);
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
}
