package io.raftkv.ctl.feature.bench;

import java.time.Duration;

/** How long requests took, to within 2 %, in the same little memory for any number of them. */
final class BenchLatencyHistogram {
    private static final int SUB_BUCKET_BITS = 6;
    private static final int SUB_BUCKETS = 1 << SUB_BUCKET_BITS;

    private final long[] counts = new long[(Long.SIZE - SUB_BUCKET_BITS) * SUB_BUCKETS];
    private long count;
    private long maxNanos;

    void record(long nanos) {
        counts[bucket(nanos)]++;
        count++;
        maxNanos = Math.max(maxNanos, nanos);
    }

    void add(BenchLatencyHistogram others) {
        for (int i = 0; i < counts.length; i++) {
            counts[i] += others.counts[i];
        }
        count += others.count;
        maxNanos = Math.max(maxNanos, others.maxNanos);
    }

    long count() {
        return count;
    }

    /** The time within which {@code quantile} of the requests were answered; zero if there were none. */
    Duration percentile(double quantile) {
        long rank = (long) Math.ceil(quantile * count);
        long seen = 0;
        for (int i = 0; i < counts.length; i++) {
            seen += counts[i];
            if (seen >= rank && seen > 0) {
                return Duration.ofNanos(Math.min(maxNanos, upperBound(i)));
            }
        }
        return Duration.ZERO;
    }

    /** Below {@code STEPS} each value has a step of its own; above, each doubling is divided into {@code STEPS}. */
    private static int bucket(long nanos) {
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(nanos) - 1 - SUB_BUCKET_BITS);
        return (shift << SUB_BUCKET_BITS) + (int) (nanos >>> shift);
    }

    private static long upperBound(int bucket) {
        int shift = Math.max(0, (bucket >>> SUB_BUCKET_BITS) - 1);
        return ((long) (bucket - (shift << SUB_BUCKET_BITS)) + 1 << shift) - 1;
    }
}
