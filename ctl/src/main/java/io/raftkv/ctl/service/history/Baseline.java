package io.raftkv.ctl.service.history;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * How a {@link Indicator} went from minute to minute: what is usual, and since when it has been higher. Hours would not do
 * for this. Each holds its worst minute, so one snapshot an hour would make a slow day look usual.
 */
public final class Baseline {
    /** With fewer earlier days, nobody knows what a night or a morning is like. */
    public static final int DAYS_NEEDED = 2;

    /** So many high minutes are a spell. One more among them may be low. */
    private static final int MIN_ANOMALY_MINUTES = 5;
    /** They may be spread over this time, because quiet minutes do not count. */
    private static final Duration DETECTION_WINDOW = Duration.ofMinutes(15);
    /** A spell is over if nothing has been measured for this long. */
    private static final Duration MAX_SAMPLE_AGE = Duration.ofMinutes(3);
    /** Looking back, so many more low minutes than high ones show that the spell had not begun. */
    private static final int CALM_MINUTES = 30;
    /** A minute belongs to a spell if it reaches this share of the spell's level. */
    private static final double HIGH_FRACTION = 1 / 3.0;
    /** A level is far from another if it is this many times as high. */
    private static final int DEVIATION_FACTOR = 4;
    /** A nightly job starts a little early or late, and an hour off once the clocks have changed. */
    private static final Duration TIME_OF_DAY_TOLERANCE = Duration.ofMinutes(90);

    private final Indicator indicator;
    private final NavigableMap<Instant, Long> minutes;

    /** @param minutes only those in which enough was measured */
    Baseline(Indicator indicator, NavigableMap<Instant, Long> minutes) {
        this.indicator = indicator;
        this.minutes = minutes;
    }

    /** Empty if the figure is harmless now, or has been as high for as long as the minutes go back. */
    public Optional<Anomaly> anomaly(Instant now) {
        List<Long> last = minutes.tailMap(now.minus(DETECTION_WINDOW), true).descendingMap().values().stream()
                .limit(MIN_ANOMALY_MINUTES + 1)
                .toList();
        long level = median(last);
        if (indicator.isHarmless(level)
                || minutes.lastKey().isBefore(now.minus(MAX_SAMPLE_AGE))
                || last.get(0) < HIGH_FRACTION * level
                || last.stream().filter(value -> value >= HIGH_FRACTION * level).count() < MIN_ANOMALY_MINUTES) {
            return Optional.empty();
        }
        Instant since = start(HIGH_FRACTION * level);
        List<Long> before = minutes.headMap(since, false).descendingMap().values().stream()
                .limit(CALM_MINUTES)
                .toList();
        return before.size() < MIN_ANOMALY_MINUTES || median(before) >= HIGH_FRACTION * level
                ? Optional.empty()
                : Optional.of(new Anomaly(indicator, since, level, median(before)));
    }

    /** The minute from which on high minutes outnumber low ones the most, so a short lull does not end a spell. */
    private Instant start(double high) {
        Instant start = minutes.lastKey();
        int lead = 0;
        int best = 0;
        for (Map.Entry<Instant, Long> minute : minutes.descendingMap().entrySet()) {
            lead += minute.getValue() >= high ? 1 : -1;
            if (lead > best) {
                best = lead;
                start = minute.getKey();
            } else if (lead < best - CALM_MINUTES) {
                break;
            }
        }
        return start;
    }

    /** A spell is unusual if any of its hours is, so a nightly backup does not hide what began at noon. */
    public AnomalyClassification classify(Anomaly anomaly, Instant now) {
        Baseline earlier = new Baseline(indicator, new TreeMap<>(minutes.headMap(anomaly.since(), false)));
        if (!earlier.hasEnoughHistory()) {
            boolean significant = earlier.minutes.size() >= 2 * CALM_MINUTES
                    && anomaly.level() >= DEVIATION_FACTOR * anomaly.before();
            return significant ? AnomalyClassification.NEW : AnomalyClassification.USUAL;
        }
        boolean unusual = Stream.iterate(now, time -> !time.isBefore(anomaly.since()), time -> time.minusSeconds(3600))
                .limit(24)
                .anyMatch(time -> anomaly.level()
                        >= DEVIATION_FACTOR * earlier.usualAt(time).orElseGet(earlier::usualAtAnyTime));
        return unusual ? AnomalyClassification.UNUSUAL : AnomalyClassification.USUAL;
    }

    private boolean hasEnoughHistory() {
        return minutes.size() >= 2 * CALM_MINUTES
                && Duration.between(minutes.firstKey(), minutes.lastKey()).toDays() >= DAYS_NEEDED;
    }

    /**
     * The highest level that lasts for minutes around this time of day: on half of the earlier days, or on the same day
     * a week ago, for the sake of weekly jobs. Empty if nothing was measured at this time of day.
     */
    public OptionalLong usualAt(Instant time) {
        Map<Integer, Long> byAge = new HashMap<>();
        for (int age = 1; age <= GrowthRate.WEEK; age++) {
            Instant then = time.minus(Duration.ofDays(age));
            Collection<Long> around = minutes.subMap(
                            then.minus(TIME_OF_DAY_TOLERANCE), then.plus(TIME_OF_DAY_TOLERANCE))
                    .values();
            if (around.size() >= MIN_ANOMALY_MINUTES) {
                byAge.put(age, highestSustained(new ArrayList<>(around)));
            }
        }
        return byAge.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(median(byAge.values()), byAge.getOrDefault(GrowthRate.WEEK, 0L)));
    }

    private long usualAtAnyTime() {
        return Math.round(Quantile.of(minutes.values().stream().mapToDouble(Long::doubleValue), 0.9));
    }

    private static long highestSustained(List<Long> values) {
        long highest = 0;
        for (int end = MIN_ANOMALY_MINUTES; end <= values.size(); end++) {
            highest = Math.max(highest, median(values.subList(end - MIN_ANOMALY_MINUTES, end)));
        }
        return highest;
    }

    private static long median(Collection<Long> values) {
        return Math.round(Quantile.median(values.stream().mapToDouble(Long::doubleValue)));
    }
}
