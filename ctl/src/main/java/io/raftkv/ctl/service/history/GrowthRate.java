package io.raftkv.ctl.service.history;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.stream.IntStream;

/**
 * Estimates a growth rate, in bytes per day, from daily levels. Only whole weeks are compared, so that quiet weekends
 * cancel out. Rare jumps, such as a mass deletion or a large temporary file, are excluded.
 *
 * @param likely the rate over the last four weeks
 * @param slowest the lowest rate consistent with the data
 * @param fastest the highest rate consistent with the data
 * @param change the daily increase of the rate, which may or may not continue
 */
record GrowthRate(double likely, double slowest, double fastest, double change) {
    static final int WEEK = 7;

    private static final int RECENT_WEEKS = 4;
    /** A daily change is a jump if it exceeds that of a typical week's busiest day by this factor. */
    private static final double JUMP_FACTOR = 3;
    /** The minimum relative uncertainty, however steady past growth was. */
    private static final double MIN_UNCERTAINTY = 0.07;
    /** A rate that changed by more than these fractions per day is treated as a one-time step, not as a trend. */
    private static final double MAX_ACCELERATION = 0.007;

    private static final double MAX_DECELERATION = 0.002;
    /**
     * A rate that rises by this fraction per day, doubling in about a year, is indistinguishable from noise over a few
     * weeks.
     */
    private static final double UNDETECTABLE_ACCELERATION = 0.002;

    /**
     * @param levels the levels by age in days, where 0 is the newest; they must span at least a week and may have gaps
     */
    static GrowthRate of(NavigableMap<Integer, Double> levels) {
        double[] dailyDeltas = dailyDeltas(levels);
        double limit = JUMP_FACTOR * Quantile.of(Arrays.stream(dailyDeltas).map(Math::abs), 1 - 1.0 / (WEEK + 2));
        double ordinary = Arrays.stream(dailyDeltas)
                .filter(delta -> Math.abs(delta) <= limit)
                .average()
                .orElse(0);
        double[] days = Arrays.stream(dailyDeltas)
                .map(delta -> Math.abs(delta) <= limit ? delta : ordinary)
                .toArray();
        double[] weeks = IntStream.range(0, days.length / WEEK)
                .mapToDouble(week -> mean(days, week * WEEK, (week + 1) * WEEK))
                .toArray();

        double likely = mean(weeks, 0, RECENT_WEEKS);
        double recent = mean(weeks, 0, 2);
        double overall = mean(weeks, 0, weeks.length);
        double noise = weeks.length > 2 ? noise(weeks) : noise(days) / Math.sqrt(WEEK);
        double uncertainty = MIN_UNCERTAINTY * Math.abs(likely) + 1.5 * noise / Math.sqrt(weeks.length);
        return new GrowthRate(
                likely,
                Math.min(likely, Math.min(recent, overall)) - uncertainty,
                Math.max(likely, Math.max(recent, overall)) + uncertainty + recurringJumps(dailyDeltas, limit),
                Math.max(
                        -MAX_DECELERATION * Math.abs(likely),
                        Math.min(MAX_ACCELERATION * Math.abs(likely), change(weeks))));
    }

    /** Returns each day's change, newest first. The change across a gap is divided evenly among its days. */
    private static double[] dailyDeltas(NavigableMap<Integer, Double> levels) {
        int first = levels.firstKey();
        double[] dailyDeltas = new double[levels.lastKey() - first];
        levels.headMap(levels.lastKey()).forEach((age, level) -> {
            int before = levels.higherKey(age);
            Arrays.fill(dailyDeltas, age - first, before - first, (level - levels.get(before)) / (before - age));
        });
        return dailyDeltas;
    }

    /** Returns the daily growth from recurring permanent jumps, such as a monthly import. */
    private static double recurringJumps(double[] dailyDeltas, double limit) {
        double[] jumps = Arrays.stream(dailyDeltas)
                .filter(delta -> Math.abs(delta) > limit)
                .toArray();
        boolean recur = Arrays.stream(jumps).map(Math::signum).sum() >= 2;
        return recur ? Math.max(0, Arrays.stream(jumps).sum()) / dailyDeltas.length : 0;
    }

    /** Compares the later half of the weeks with the earlier half. */
    private static double change(double[] weeks) {
        int half = weeks.length / 2;
        return half == 0 ? 0 : (mean(weeks, 0, half) - mean(weeks, half, 2 * half)) / (half * WEEK);
    }

    /** Estimates the standard deviation from successive differences, so that a trend does not count as noise. */
    private static double noise(double[] values) {
        return Math.sqrt(IntStream.range(1, values.length)
                        .mapToDouble(i -> Math.pow(values[i] - values[i - 1], 2))
                        .average()
                        .orElse(0)
                / 2);
    }

    private static double mean(double[] values, int from, int to) {
        return Arrays.stream(values, from, Math.min(to, values.length))
                .average()
                .orElse(0);
    }

    double likelyDays(double headroom) {
        return days(headroom, likely, 0);
    }

    double minDays(double headroom) {
        return days(headroom, fastest, Math.max(0, change) + UNDETECTABLE_ACCELERATION * Math.abs(likely));
    }

    double maxDays(double headroom) {
        return days(headroom, slowest, Math.min(0, change));
    }

    /**
     * Solves {@code headroom = rate * days + change * days^2 / 2} for days. Returns infinity if the headroom is never
     * used up.
     */
    private static double days(double headroom, double rate, double change) {
        if (headroom <= 0) {
            return 0;
        }
        double discriminant = rate * rate + 2 * change * headroom;
        return rate <= 0 || discriminant < 0
                ? Double.POSITIVE_INFINITY
                : 2 * headroom / (rate + Math.sqrt(discriminant));
    }
}
