package io.raftkv.ctl.service.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.history.HistoryMetric;
import io.raftkv.api.history.HistorySample;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.service.history.CapacityForecast.Full;
import io.raftkv.ctl.service.history.CapacityForecast.NotFilling;
import io.raftkv.ctl.service.history.CapacityForecast.TooFewDays;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the forecast of the date on which a node's disk or heap will be full. */
@Tag("seeded")
class CapacityForecastTest {
    private static final long SEED = Campaign.of("random growth", 1, 1).firstSeed();
    private static final Instant START = Instant.parse("2026-01-05T00:00:00Z");
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long RESERVE = 512 * MIB;
    private static final int HOURS_PER_YEAR = 365 * 24;
    private static final int CASES = 60;

    /** The growth pattern of the simulated data. */
    private enum GrowthPattern {
        STEADY,
        WORKDAYS,
        WEEKLY_IMPORT,
        ERRATIC,
        COMPOUNDING,
        SLOWING,
        WANDERING,
        RATE_CHANGE
    }

    /** The width limits prevent a forecast from passing with a range so wide that it is useless. */
    @Test
    void shouldIncludeActualDateInForecastRangeInNineOfTenSimulatedYears() {
        System.out.println("seed " + SEED);
        SplittableRandom random = new SplittableRandom(SEED);
        List<Outcome> all = new ArrayList<>();
        for (GrowthPattern pattern : GrowthPattern.values()) {
            List<Outcome> outcomes = IntStream.range(0, CASES)
                    .mapToObj(i -> new Year(pattern, random.split()))
                    .map(year -> year.random.nextInt(3) == 0 ? year.ofMemory() : year.ofDisk())
                    .toList();
            System.out.printf("%s: %.2f within, width %.2f%n", pattern, hitRate(outcomes), width(outcomes, 0.5));
            assertThat(hitRate(outcomes)).as("%s, seed %d", pattern, SEED).isGreaterThan(0.75);
            all.addAll(outcomes);
        }
        System.out.printf("all: %.3f within, width %.2f, %.2f%n", hitRate(all), width(all, 0.5), width(all, 0.75));

        assertThat(hitRate(all)).as("seed %d", SEED).isGreaterThanOrEqualTo(0.9);
        assertThat(width(all, 0.5)).as("seed %d", SEED).isLessThan(0.75);
        assertThat(width(all, 0.75)).as("seed %d", SEED).isLessThan(1.1);
    }

    @Test
    void shouldNotTreatSawtoothOrOneLargeFileAsGrowth() {
        SplittableRandom random = new SplittableRandom(SEED);
        long filling = IntStream.range(0, 100)
                .mapToObj(i -> {
                    int fileCreatedHour = random.nextInt(30 * 24);
                    return disk(30, hour -> GIB + random.nextLong(50 * MIB) + (hour > fileCreatedHour ? 5 * GIB : 0));
                })
                .filter(hours -> CapacityForecast.ofDisk(hours, RESERVE) instanceof Full full
                        && full.likely().isBefore(START.plus(Duration.ofDays(365))))
                .count();

        assertThat(filling).as("seed %d", SEED).isZero();
    }

    @Test
    void shouldRequireEightDaysOfHistory() {
        assertThat(CapacityForecast.ofMemory(List.of())).isEqualTo(new TooFewDays(0));
        assertThat(CapacityForecast.ofDisk(disk(7, hour -> hour * MIB), RESERVE))
                .isEqualTo(new TooFewDays(7));
        assertThat(CapacityForecast.ofDisk(disk(8, hour -> hour * MIB), RESERVE))
                .isInstanceOf(Full.class);
        assertThat(CapacityForecast.ofDisk(disk(8, hour -> GIB), RESERVE)).isEqualTo(new NotFilling(0));
    }

    @Test
    void shouldAccountForDiskSpaceFreedInLastHour() {
        Instant now = START.plus(Duration.ofDays(20));
        Full before = (Full) CapacityForecast.ofDisk(disk(20, hour -> 4 * GIB + hour * 8 * MIB), RESERVE);
        // Hour 479 is the last hour of the 20 days.
        Full after =
                (Full) CapacityForecast.ofDisk(disk(20, hour -> hour < 479 ? 4 * GIB + hour * 8 * MIB : GIB), RESERVE);

        assertThat(before.isSoon(now)).isTrue();
        assertThat(before.describe(ZoneOffset.UTC))
                .isEqualTo("will be full around 2026-02-03 (between 2026-01-31 and 2026-02-06) at 192MiB per day");
        assertThat(after.isSoon(now)).isFalse();
    }

    /** Returns hourly samples of a 10 GiB disk with the given usage. */
    private static List<HistorySample> disk(int days, IntToLongFunction used) {
        return IntStream.range(0, days * 24)
                .mapToObj(hour -> HistorySample.of(
                        time(hour),
                        Map.of(
                                HistoryMetric.DISK_BYTES,
                                10 * GIB,
                                HistoryMetric.FREE_BYTES,
                                10 * GIB - used.applyAsLong(hour))))
                .toList();
    }

    private static Instant time(int hour) {
        return START.plusSeconds(3600L * hour);
    }

    private static double hitRate(List<Outcome> outcomes) {
        return outcomes.stream().filter(Outcome::containsActualDate).count() / (double) outcomes.size();
    }

    private static double width(List<Outcome> outcomes, double quantile) {
        return Quantile.of(outcomes.stream().mapToDouble(Outcome::width), quantile);
    }

    /**
     * @param width the length of the forecast range, as a fraction of the actual remaining time
     */
    private record Outcome(boolean containsActualDate, double width) {}

    /**
     * One simulated year of a node. The forecast is made at a random time, and the node reaches its limit about two
     * weeks to six months later.
     */
    private static final class Year {
        private final SplittableRandom random;
        private final double[] data = new double[HOURS_PER_YEAR];
        private final double perDay;
        private final int forecastHour;
        private final int end;
        private final int downFrom;
        private final int downUntil;

        Year(GrowthPattern pattern, SplittableRandom random) {
            this.random = random;
            perDay = random.nextDouble(5, 500) * MIB;
            forecastHour = random.nextInt(21 * 24, HOURS_PER_YEAR / 2);
            end = forecastHour + random.nextInt(14 * 24, HOURS_PER_YEAR / 2);
            downFrom = random.nextInt(forecastHour - 6 * 24);
            downUntil = downFrom + random.nextInt(4 * 24);
            int rateChangeHour = random.nextInt(forecastHour - 14 * 24);
            double newRate = random.nextBoolean() ? 2.5 : 0.5;
            int deletion = random.nextInt(3) == 0 ? random.nextInt(forecastHour - 24) : -1;
            double drift = 1;
            double rate = 0;
            data[0] = 100 * perDay;
            for (int hour = 1; hour < HOURS_PER_YEAR; hour++) {
                int day = hour / 24;
                if (hour % 24 == 0) {
                    drift *= Math.exp(0.02 * random.nextGaussian());
                    rate = (1 + 0.2 * random.nextGaussian())
                            * switch (pattern) {
                                case STEADY -> 1;
                                case WORKDAYS -> day % 7 < 5 ? 1.4 : 0;
                                case WEEKLY_IMPORT -> day % 7 == 3 ? 6.4 : 0.1;
                                case ERRATIC -> Math.exp(0.8 * random.nextGaussian()) - 0.3;
                                case COMPOUNDING -> Math.pow(2, day / 180.0);
                                case SLOWING -> Math.pow(2, -day / 270.0);
                                case WANDERING -> drift;
                                case RATE_CHANGE -> hour < rateChangeHour ? 1 : newRate;
                            };
                }
                double timeOfDayFactor = hour % 24 >= 8 && hour % 24 < 20 ? 1.8 : 0.2;
                data[hour] = data[hour - 1] * (hour == deletion ? 0.6 : 1) + perDay * rate * timeOfDayFactor / 24;
            }
        }

        /**
         * Evaluates a disk forecast with a sawtooth WAL size, a nightly dump, a temporary unrelated file and a resize.
         */
        Outcome ofDisk() {
            int compactionPeriod = random.nextInt(2, 10 * 24);
            double logMax = random.nextDouble(0.5, 5) * perDay;
            double dump = random.nextBoolean() ? random.nextDouble(5) * perDay : 0;
            int fileFrom = random.nextInt(forecastHour - 6 * 24);
            int fileUntil = fileFrom + random.nextInt(5 * 24);
            int enlarged = random.nextInt(forecastHour);
            IntToLongFunction log = hour -> (long) (logMax * (hour % compactionPeriod) / compactionPeriod);
            IntToLongFunction used = hour -> log.applyAsLong(hour)
                    + (long) (data[hour]
                            + (hour % 24 == 2 ? dump : 0)
                            + (hour >= fileFrom && hour < fileUntil ? 40 * perDay : 0));
            long limit = IntStream.rangeClosed(forecastHour, end)
                    .mapToLong(used)
                    .max()
                    .orElseThrow();
            List<HistorySample> hours = hoursUp()
                    .mapToObj(hour -> {
                        long size = limit + RESERVE - (hour < enlarged ? (long) (5 * perDay) : 0);
                        return HistorySample.of(time(hour), historyMetric -> switch (historyMetric) {
                            case DISK_BYTES -> size;
                            case FREE_BYTES -> size - used.applyAsLong(hour);
                            case LOG_BYTES -> log.applyAsLong(hour);
                            default -> 0;
                        });
                    })
                    .toList();
            return evaluate(CapacityForecast.ofDisk(hours, RESERVE), used, limit);
        }

        /**
         * Evaluates a memory forecast with periodic garbage collection and a cache that is empty after each restart.
         */
        Outcome ofMemory() {
            int collection = random.nextInt(2, 30);
            int restart = random.nextInt(5 * 24, 60 * 24);
            double garbage = random.nextDouble(10) * perDay;
            IntToLongFunction live = hour -> (long) (data[hour] + 10 * perDay * Math.min(1, hour % restart / 4.0));
            long limit = IntStream.rangeClosed(forecastHour, end)
                    .mapToLong(live)
                    .max()
                    .orElseThrow();
            List<HistorySample> hours = hoursUp()
                    .mapToObj(hour -> HistorySample.of(time(hour), historyMetric -> switch (historyMetric) {
                        case HEAP_MAX_BYTES -> limit;
                        case HEAP_BYTES -> live.applyAsLong(hour) + (long) (garbage * (hour % collection) / collection);
                        default -> 0;
                    }))
                    .toList();
            return evaluate(CapacityForecast.ofMemory(hours), live, limit);
        }

        private IntStream hoursUp() {
            return IntStream.range(0, forecastHour).filter(hour -> hour < downFrom || hour >= downUntil);
        }

        private Outcome evaluate(CapacityForecast forecast, IntToLongFunction used, long limit) {
            Instant actual = time(IntStream.rangeClosed(forecastHour, end)
                    .filter(hour -> used.applyAsLong(hour) >= limit)
                    .findFirst()
                    .orElseThrow());
            if (!(forecast instanceof Full full)) {
                return new Outcome(false, Double.MAX_VALUE);
            }
            Optional<Instant> latest = full.latest();
            double remainingHours = Duration.between(time(forecastHour), actual).toHours() + 1;
            return new Outcome(
                    !actual.isBefore(full.earliest())
                            && !latest.map(actual::isAfter).orElse(false),
                    latest.map(last -> Duration.between(full.earliest(), last).toHours() / remainingHours)
                            .orElse(Double.MAX_VALUE));
        }
    }
}
