package io.raftkv.ctl.service.history;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistorySample;
import io.raftkv.ctl.base.output.HumanSize;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Predicts when a node's disk or memory will be full at the observed growth rate. */
public sealed interface CapacityForecast {
    /** The amount of history that a forecast uses. Older samples need not be fetched. */
    Duration LOOKBACK = Duration.ofDays(12 * GrowthRate.WEEK + 1);
    /** A resource that will be full within this time needs immediate attention. */
    Duration SOON = Duration.ofDays(30);
    /** The maximum range of a forecast. */
    Duration HORIZON = Duration.ofDays(3650);
    /** The minimum number of days, so that a full week separates the first and the last. */
    int DAYS_NEEDED = GrowthRate.WEEK + 1;

    /**
     * There is too little history for a forecast.
     *
     * @param days the number of days on which the node has run
     */
    record TooFewDays(int days) implements CapacityForecast {}

    /** Usage is shrinking, fluctuating, or growing too slowly to reach the limit within the {@link #HORIZON}. */
    record NotFilling(long bytesPerDay) implements CapacityForecast {}

    /**
     * The resource is expected to fill up.
     *
     * @param latest the latest estimate, or empty if the resource may never fill up
     */
    record Full(long bytesPerDay, Instant likely, Instant earliest, Optional<Instant> latest)
            implements CapacityForecast {
        public boolean isSoon(Instant now) {
            return likely.isBefore(now.plus(SOON));
        }

        /** Returns a phrase that follows "the disk" or "the memory" in a sentence. */
        public String describe(ZoneId zone) {
            LocalDate first = LocalDate.ofInstant(earliest, zone);
            String range = latest.map(time -> LocalDate.ofInstant(time, zone))
                    .map(last -> last.equals(first) ? "" : " (between " + first + " and " + last + ")")
                    .orElse(" (" + first + " at the earliest)");
            return "will be full around " + LocalDate.ofInstant(likely, zone) + range + " at "
                    + HumanSize.format(bytesPerDay) + " per day";
        }
    }

    /**
     * Forecasts when free disk space will drop to {@code reserveBytes}. The WAL is compacted after each snapshot, so it
     * counts at its peak size rather than as growth. Daily temporary files count at their typical size.
     *
     * @param hours one node's hourly samples, oldest first
     */
    static CapacityForecast ofDisk(List<HistorySample> hours, long reserveBytes) {
        NavigableMap<Integer, List<HistorySample>> days = days(hours, HistoryMetric.DISK_BYTES);
        if (days.size() < DAYS_NEEDED) {
            return new TooFewDays(days.size());
        }
        ToDoubleFunction<HistorySample> used = hour -> hour.get(HistoryMetric.DISK_BYTES)
                - hour.get(HistoryMetric.FREE_BYTES)
                - hour.get(HistoryMetric.LOG_BYTES);
        NavigableMap<Integer, Double> levels = levels(days, used, 0.5);
        NavigableMap<Integer, Double> peaks = levels(days, used, 1);
        GrowthRate growth = GrowthRate.of(levels);
        HistorySample last = last(days);
        double halfDay = Math.max(0, growth.likely()) / 2;
        double transientBytes =
                Quantile.median(levels.keySet().stream().mapToDouble(age -> peaks.get(age) - levels.get(age)));
        double log = Quantile.of(
                days.headMap(4 * GrowthRate.WEEK).values().stream()
                        .flatMap(List::stream)
                        .mapToDouble(hour -> hour.get(HistoryMetric.LOG_BYTES)),
                0.95);
        // Freed space counts immediately, whereas a new file may be gone within an hour.
        double level = Math.min(used.applyAsDouble(last), levels.firstEntry().getValue() + halfDay);
        double headroom = last.get(HistoryMetric.DISK_BYTES) - reserveBytes - level;
        double sawtoothBytes = log + Math.max(0, transientBytes - halfDay);
        return of(growth, last.time(), headroom - sawtoothBytes, sawtoothBytes);
    }

    /**
     * Forecasts when heap usage after garbage collection will reach the maximum heap size. Collections leave some
     * garbage, so each day is represented by its lower quartile.
     *
     * @param hours one node's hourly samples, oldest first
     */
    static CapacityForecast ofMemory(List<HistorySample> hours) {
        NavigableMap<Integer, List<HistorySample>> days = days(hours, HistoryMetric.HEAP_BYTES);
        if (days.size() < DAYS_NEEDED) {
            return new TooFewDays(days.size());
        }
        NavigableMap<Integer, Double> levels = levels(days, hour -> hour.get(HistoryMetric.HEAP_BYTES), 0.25);
        HistorySample last = last(days);
        double level = levels.firstEntry().getValue();
        double garbage = levels(days, hour -> hour.get(HistoryMetric.HEAP_BYTES), 0.75)
                        .firstEntry()
                        .getValue()
                - level;
        return of(GrowthRate.of(levels), last.time(), last.get(HistoryMetric.HEAP_MAX_BYTES) - level, garbage);
    }

    /** @param fluctuation the fluctuating part of the usage, which makes {@code headroom} uncertain */
    private static CapacityForecast of(GrowthRate growth, Instant now, double headroom, double fluctuation) {
        long rate = Math.round(growth.likely());
        Optional<Instant> likely = after(now, growth.likelyDays(headroom));
        boolean lostInNoise = growth.slowest() <= 0 && growth.fastest() > 3 * growth.likely();
        if (lostInNoise || rate <= 0 || likely.isEmpty()) {
            return new NotFilling(rate);
        }
        // The last of the space is used up on the busiest day of a week.
        double uncertainty = fluctuation / 2 + 2 * growth.likely();
        return new Full(
                rate,
                likely.get(),
                after(now, growth.minDays(headroom - uncertainty)).orElseThrow(),
                after(now, growth.maxDays(Math.max(0, headroom) + uncertainty)));
    }

    private static Optional<Instant> after(Instant now, double days) {
        return days > HORIZON.toDays()
                ? Optional.empty()
                : Optional.of(
                        now.plusSeconds(Math.round(days * Duration.ofDays(1).toSeconds())));
    }

    /**
     * Groups the hourly samples that contain {@code historyMetric} by their age in days, relative to the newest sample.
     * Days with few samples are omitted.
     */
    private static NavigableMap<Integer, List<HistorySample>> days(
            List<HistorySample> hours, HistoryMetric historyMetric) {
        List<HistorySample> known =
                hours.stream().filter(hour -> hour.get(historyMetric) > 0).toList();
        NavigableMap<Integer, List<HistorySample>> days = known.stream()
                .collect(Collectors.groupingBy(
                        hour -> (int) Duration.between(
                                        hour.time(), known.get(known.size() - 1).time())
                                .toDays(),
                        TreeMap::new,
                        Collectors.toList()));
        days.entrySet()
                .removeIf(day -> day.getKey() >= LOOKBACK.toDays()
                        || (day.getKey() > 0 && day.getValue().size() < 12));
        return days;
    }

    private static NavigableMap<Integer, Double> levels(
            NavigableMap<Integer, List<HistorySample>> days, ToDoubleFunction<HistorySample> metric, double quantile) {
        NavigableMap<Integer, Double> levels = new TreeMap<>();
        days.forEach((age, hours) -> levels.put(age, Quantile.of(hours.stream().mapToDouble(metric), quantile)));
        return levels;
    }

    private static HistorySample last(NavigableMap<Integer, List<HistorySample>> days) {
        List<HistorySample> lastDay = days.firstEntry().getValue();
        return lastDay.get(lastDay.size() - 1);
    }
}
