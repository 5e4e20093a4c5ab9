package io.raftkv.ctl.base.output;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A time without a date, such as {@code 02:00}, {@code 2am} or {@code 02:00 UTC}.
 *
 * @param precision the smallest unit that was typed, but at most a minute
 */
record TimeOfDay(LocalTime time, ZoneId zone, Duration precision) {
    private static final Pattern FORM = Pattern.compile(
            "(?i)([01]?\\d|2[0-3])(?::([0-5]\\d)(?::([0-5]\\d)(?:\\.(\\d{1,9}))?)?)? *(?:([ap])\\.?m\\.?)?"
                    + " *(z|utc|gmt|[+-](?:0\\d|1[0-7])(?::?[0-5]\\d|:[0-5]\\d:[0-5]\\d)?)?");

    static Optional<TimeOfDay> parse(String text, ZoneId zone) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches() || (parts.group(2) == null && parts.group(5) == null)) {
            return Optional.empty();
        }
        int hour = Integer.parseInt(parts.group(1));
        if (parts.group(5) != null) {
            hour = hour % 12 + (parts.group(5).equalsIgnoreCase("p") ? 12 : 0);
        }
        String fraction = Objects.requireNonNullElse(parts.group(4), "");
        int unitNanos = (int) Math.pow(10, 9 - fraction.length());
        LocalTime time =
                LocalTime.of(hour, number(parts.group(2)), number(parts.group(3)), number(parts.group(4)) * unitNanos);
        return Optional.of(new TimeOfDay(
                time,
                parts.group(6) == null ? zone : offset(parts.group(6)),
                parts.group(3) == null ? Duration.ofMinutes(1) : Duration.ofNanos(unitNanos)));
    }

    private static ZoneOffset offset(String text) {
        return Character.isLetter(text.charAt(0)) ? ZoneOffset.UTC : ZoneOffset.of(text);
    }

    private static int number(String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    ZonedDateTime on(LocalDate day) {
        ZonedDateTime moment = ZonedDateTime.of(day, time, zone);
        boolean skipped = !moment.toLocalTime().equals(time);
        // A time in a DST gap resolves to the instant of the transition.
        return skipped
                ? zone.getRules().getTransition(day.atTime(time)).getInstant().atZone(zone)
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
