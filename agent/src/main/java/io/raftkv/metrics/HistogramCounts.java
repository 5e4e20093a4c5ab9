package io.raftkv.metrics;

import java.util.Arrays;

/** A histogram's bucket counts at one point in time, or the difference between two such points. */
public final class HistogramCounts {
    public static final HistogramCounts NONE = new HistogramCounts(new long[0], new long[0]);

    private final long[] bounds;
    /** Has one more element than the bounds, because the last bucket has no upper bound. */
    private final long[] counts;

    HistogramCounts(long[] bounds, long[] counts) {
        this.bounds = bounds;
        this.counts = counts;
    }

    public long count() {
        return Arrays.stream(counts).sum();
    }

    /** @param other counts with the same buckets, or {@link #NONE} */
    public HistogramCounts plus(HistogramCounts other) {
        return combine(other, 1);
    }

    /** @param earlier earlier counts of the same histogram, or {@link #NONE} */
    public HistogramCounts since(HistogramCounts earlier) {
        return combine(earlier, -1);
    }

    /**
     * Estimates a percentile by interpolating within its bucket as Prometheus does, so that both report the same value.
     *
     * @return the estimate in the unit of the observations, or 0 if there are none
     */
    public long percentile(double fraction) {
        double rank = fraction * count();
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] > 0 && rank <= counts[i]) {
                long lower = i == 0 ? 0 : bounds[i - 1];
                return i == bounds.length ? lower : lower + Math.round((bounds[i] - lower) * (rank / counts[i]));
            }
            rank -= counts[i];
        }
        return 0;
    }

    private HistogramCounts combine(HistogramCounts other, int sign) {
        long[] result = counts.clone();
        for (int i = 0; i < Math.min(counts.length, other.counts.length); i++) {
            result[i] += sign * other.counts[i];
        }
        return new HistogramCounts(bounds, result);
    }
}
