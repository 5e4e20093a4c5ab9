package io.raftkv.ctl.feature.report;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A chart's time axis, with labels at round times in the reader's time zone. */
record TimeAxis(Instant start, Instant end, ZoneId zone) {
    /** The number of labels that fit on a phone. */
    private static final int TICKS_MAX = 5;

    private static final List<TickInterval> TICK_INTERVALS = Stream.of(
                    TickInterval.of(ChronoUnit.MINUTES, ChronoField.MINUTE_OF_HOUR, "HH:mm", 1, 2, 5, 10, 15, 30),
                    TickInterval.of(ChronoUnit.HOURS, ChronoField.HOUR_OF_DAY, "HH:mm", 1, 2, 3, 6, 12),
                    TickInterval.of(ChronoUnit.DAYS, ChronoField.EPOCH_DAY, "d MMM", 1, 2, 4, 7, 10, 14, 21),
                    TickInterval.of(ChronoUnit.MONTHS, ChronoField.PROLEPTIC_MONTH, "MMM ''yy", 1, 2, 3, 6, 12))
            .flatMap(List::stream)
            .toList();

    /** Places a tick wherever {@code field} is a multiple of {@code every}. */
    private record TickInterval(ChronoUnit unit, ChronoField field, String pattern, int every) {
        static List<TickInterval> of(ChronoUnit unit, ChronoField field, String pattern, int... every) {
            return IntStream.of(every)
                    .mapToObj(each -> new TickInterval(unit, field, pattern, each))
                    .toList();
        }
    }

    /** Returns the horizontal position, from 0 at the left edge to 1 at the right edge. */
    double position(Instant time) {
        double fraction = (double) Duration.between(start, time).toSeconds()
                / Math.max(1, Duration.between(start, end).toSeconds());
        return Math.max(0, Math.min(1, fraction));
    }

    SortedMap<Instant, String> ticks() {
        Duration minInterval = Duration.between(start, end).dividedBy(TICKS_MAX);
        TickInterval tickInterval = TICK_INTERVALS.stream()
                .filter(each ->
                        each.unit().getDuration().multipliedBy(each.every()).compareTo(minInterval) >= 0)
                .findFirst()
                .orElse(TICK_INTERVALS.get(TICK_INTERVALS.size() - 1));
        ZonedDateTime time = tickInterval.unit() == ChronoUnit.MONTHS
                ? start.atZone(zone).withDayOfMonth(1).truncatedTo(ChronoUnit.DAYS)
                : start.atZone(zone).truncatedTo(tickInterval.unit());
        SortedMap<Instant, String> ticks = new TreeMap<>();
        for (; !time.toInstant().isAfter(end); time = time.plus(1, tickInterval.unit())) {
            if (!time.toInstant().isBefore(start) && time.getLong(tickInterval.field()) % tickInterval.every() == 0) {
                boolean newDay =
                        tickInterval.unit().isTimeBased() && time.toLocalTime().equals(LocalTime.MIDNIGHT);
                ticks.put(
                        time.toInstant(),
                        DateTimeFormatter.ofPattern(newDay ? "d MMM" : tickInterval.pattern(), Locale.ENGLISH)
                                .format(time));
            }
        }
        return ticks;
    }
}
