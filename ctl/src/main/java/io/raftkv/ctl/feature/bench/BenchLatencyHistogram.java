package io.raftkv.ctl.feature.bench;

import java.time.Duration;

/** How long requests took, to within 2 %, in the same little memory for any number of them. */
final class BenchLatencyHistogram {
    private static final int STEPS_PER_DOUBLING_BITS = 6;
    private static final int STEPS = 1 << STEPS_PER_DOUBLING_BITS;

    private final long[] counts = new long[(Long.SIZE - STEPS_PER_DOUBLING_BITS) * STEPS];
    private long count;
    private long longestNanos;

    void record(long nanos) {
        counts[step(nanos)]++;
        count++;
        longestNanos = Math.max(longestNanos, nanos);
    }

    void add(BenchLatencyHistogram others) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += others.counts[i];
        }
        count += others.count;
        longestNanos = Math.max(longestNanos, others.longestNanos);
    }

    long count() {
        return count;
    }

    /** The time within which {@code share} of the requests were answered; zero if there were none. */
    Duration percentile(double share) {
        long wanted = (long) Math.ceil(share * count);
        long seen = 0;
        for (int i = 0; i < counts.length; i++) {
            seen += counts[i];
            if (seen >= wanted && seen > 0) {
                return Duration.ofNanos(Math.min(longestNanos, upperBound(i)));
            }
        }
        return Duration.ZERO;
    }

    /** Below {@code STEPS} each value has a step of its own; above, each doubling is divided into {@code STEPS}. */
    private static int step(long nanos) {
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(nanos) - 1 - STEPS_PER_DOUBLING_BITS);
        return (shift << STEPS_PER_DOUBLING_BITS) + (int) (nanos >>> shift);
    }

    private static long upperBound(int step) {
        int shift = Math.max(0, (step >>> STEPS_PER_DOUBLING_BITS) - 1);
        return ((long) (step - (shift << STEPS_PER_DOUBLING_BITS)) + 1 << shift) - 1;
    }
}
