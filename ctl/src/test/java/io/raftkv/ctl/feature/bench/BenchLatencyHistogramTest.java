package io.raftkv.ctl.feature.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

final class BenchLatencyHistogramTest {
    private final BenchLatencyHistogram benchLatencyHistogram = new BenchLatencyHistogram();

    @Test
    void shouldEstimatePercentilesWithinTwoPercent() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        long[] nanos = random.longs(10_000, 0, 63)
                .map(bits -> random.nextLong() >>> (1 + bits))
                .toArray();
        Arrays.stream(nanos).forEach(benchLatencyHistogram::record);
        Arrays.sort(nanos);

        for (double share : new double[] {0.01, 0.5, 0.99, 1}) {
            assertThat(benchLatencyHistogram.percentile(share).toNanos())
                    .as("share %s, seed %s", share, seed)
                    .isCloseTo(nanos[(int) (share * nanos.length) - 1], Percentage.withPercentage(2));
        }
    }

    @Test
    void shouldMergeHistograms() {
        BenchLatencyHistogram other = new BenchLatencyHistogram();
        benchLatencyHistogram.record(10);
        other.record(Duration.ofSeconds(7).toNanos());

        benchLatencyHistogram.add(other);

        assertThat(benchLatencyHistogram.count()).isEqualTo(2);
        assertThat(benchLatencyHistogram.percentile(0.5)).isEqualTo(Duration.ofNanos(10));
        assertThat(benchLatencyHistogram.percentile(1)).isEqualTo(Duration.ofSeconds(7));
    }

    @Test
    void shouldReturnZeroWhenEmpty() {
        assertThat(benchLatencyHistogram.percentile(0.99)).isZero();
    }
}
