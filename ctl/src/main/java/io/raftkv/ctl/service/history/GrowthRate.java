package io.raftkv.ctl.service.history;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.stream.IntStream;

/**
 * How fast something grows, in bytes a day, from its level on each day. Only whole weeks are compared, so that quiet
 * weekends cancel out. A rare jump, such as a mass deletion or a large file that came and went, is not growth.
 *
 * @param likely the pace of the last four weeks
 * @param slowest the lowest pace that the data allow
 * @param fastest the highest
 * @param change by how much the pace itself has risen each day; that may go on or not
 */
record GrowthRate(double likely, double slowest, double fastest, double change) {
    static final int WEEK = 7;

    private static final int RECENT_WEEKS = 4;
    /** A day is a jump if it moves this many times as far as the busiest day of an ordinary week. */
    private static final double JUMP = 3;
    /** However even the past was, the future may differ from it by this share. */
    private static final double LEAST_DOUBT = 0.07;
    /** A pace that has changed by more than these shares a day has taken a step, and will not go on like that. */
    private static final double RISING_MAX = 0.007;

    private static final double FADING_MAX = 0.002;
    /** A pace that rises by this share a day, and so doubles in about a year, is lost in the noise of a few weeks. */
    private static final double RISING_UNSEEN = 0.002;

    /** @param levels by the age of the day, 0 being the last; they span a week or more, and may have gaps */
    static GrowthRate of(NavigableMap<Integer, Double> levels) {
        double[] moves = moves(levels);
        double limit = JUMP * Quantile.of(Arrays.stream(moves).map(Math::abs), 1 - 1.0 / (WEEK + 2));
        double ordinary = Arrays.stream(moves)
                .filter(move -> Math.abs(move) <= limit)
                .average()
                .orElse(0);
        double[] days = Arrays.stream(moves)
                .map(move -> Math.abs(move) <= limit ? move : ordinary)
                .toArray();
        double[] weeks = IntStream.range(0, days.length / WEEK)
                .mapToDouble(week -> mean(days, week * WEEK, (week + 1) * WEEK))
                .toArray();

        double likely = mean(weeks, 0, RECENT_WEEKS);
        double lately = mean(weeks, 0, 2);
        double overall = mean(weeks, 0, weeks.length);
        double scatter = weeks.length > 2 ? scatter(weeks) : scatter(days) / Math.sqrt(WEEK);
        double doubt = LEAST_DOUBT * Math.abs(likely) + 1.5 * scatter / Math.sqrt(weeks.length);
        return new GrowthRate(
                likely,
                Math.min(likely, Math.min(lately, overall)) - doubt,
                Math.max(likely, Math.max(lately, overall)) + doubt + recurringJumps(moves, limit),
                Math.max(-FADING_MAX * Math.abs(likely), Math.min(RISING_MAX * Math.abs(likely), change(weeks))));
    }

    /** What each day has added, the last day first. The days of a gap share what was added during it. */
    private static double[] moves(NavigableMap<Integer, Double> levels) {
        int first = levels.firstKey();
        double[] moves = new double[levels.lastKey() - first];
        levels.headMap(levels.lastKey()).forEach((age, level) -> {
            int before = levels.higherKey(age);
            Arrays.fill(moves, age - first, before - first, (level - levels.get(before)) / (before - age));
        });
        return moves;
    }

    /** What jumps add a day if they come again and again and stay, as a monthly import does. */
    private static double recurringJumps(double[] moves, double limit) {
        double[] jumps =
                Arrays.stream(moves).filter(move -> Math.abs(move) > limit).toArray();
        boolean recur = Arrays.stream(jumps).map(Math::signum).sum() >= 2;
        return recur ? Math.max(0, Arrays.stream(jumps).sum()) / moves.length : 0;
    }

    /** Compares the later half of the weeks with the earlier half. */
    private static double change(double[] weeks) {
        int half = weeks.length / 2;
        return half == 0 ? 0 : (mean(weeks, 0, half) - mean(weeks, half, 2 * half)) / (half * WEEK);
    }

    /** The standard deviation, taken from neighbours so that a trend does not count as noise. */
    private static double scatter(double[] values) {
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

    double likelyDays(double room) {
        return days(room, likely, 0);
    }

    double fewestDays(double room) {
        return days(room, fastest, Math.max(0, change) + RISING_UNSEEN * Math.abs(likely));
    }

    double mostDays(double room) {
        return days(room, slowest, Math.min(0, change));
    }

    /** Solves {@code room = pace * days + change * days^2 / 2}; infinite if the room is never used up. */
    private static double days(double room, double pace, double change) {
        if (room <= 0) {
            return 0;
        }
        double square = pace * pace + 2 * change * room;
        return pace <= 0 || square < 0 ? Double.POSITIVE_INFINITY : 2 * room / (pace + Math.sqrt(square));
    }
}
