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
 * Derives the normal level of one {@link Indicator} from per-minute samples, and detects when it rose above that level.
 * Hourly samples are unsuitable because each holds its worst minute, so one snapshot per hour would make a slow day
 * look normal.
 */
public final class Baseline {
    /** The number of days of history required to establish a daily pattern. */
    public static final int DAYS_NEEDED = 2;

    /** The number of high minutes that constitute an anomaly. One additional minute among them may be low. */
    private static final int MIN_ANOMALY_MINUTES = 5;
    /** The window that the high minutes may span, because idle minutes are not counted. */
    private static final Duration DETECTION_WINDOW = Duration.ofMinutes(15);
    /** An anomaly is considered over if there has been no sample for this long. */
    private static final Duration MAX_SAMPLE_AGE = Duration.ofMinutes(3);
    /** The backward search for an anomaly's start stops once low minutes outnumber high minutes by this many. */
    private static final int CALM_MINUTES = 30;
    /** A minute is part of an anomaly if it reaches this fraction of the anomaly's level. */
    private static final double HIGH_FRACTION = 1 / 3.0;
    /** The factor by which a level must exceed another to be significantly higher. */
    private static final int DEVIATION_FACTOR = 4;
    /** Allows for nightly jobs that start slightly early or late, or an hour off after a DST change. */
    private static final Duration TIME_OF_DAY_TOLERANCE = Duration.ofMinutes(90);

    private final Indicator indicator;
    private final NavigableMap<Instant, Long> minutes;

    /** @param minutes the values of the minutes that have enough measurements */
    Baseline(Indicator indicator, NavigableMap<Instant, Long> minutes) {
        this.indicator = indicator;
        this.minutes = minutes;
    }

    /**
     * Returns the current anomaly, or empty if the value is harmless or has been this high throughout the recorded
     * history.
     */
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

    /**
     * Returns the start minute that maximizes the excess of high minutes over low minutes, so that a short dip does not
     * split an anomaly.
     */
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

    /**
     * Classifies an anomaly. It is unusual if any of its hours is, so that a nightly backup does not mask a problem
     * that began at noon.
     */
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
     * Returns the highest level that was sustained for several minutes around this time of day, either on half of the
     * previous days or on the same day last week, which accounts for weekly jobs. Returns empty if there are no samples
     * for this time of day.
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
