package io.raftkv.ctl.feature.bench;

import java.time.Duration;

/** A fixed-size histogram of request latencies, accurate to within 2%. */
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

    /** Returns the latency at a quantile from 0 to 1, or zero if nothing was recorded. */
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

    /**
     * Returns a value's bucket. Each value below {@link #SUB_BUCKETS} has its own; above that, each power of two is
     * split into that many buckets.
     */
    private static int bucket(long nanos) {
        int shift = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(nanos) - 1 - SUB_BUCKET_BITS);
        return (shift << SUB_BUCKET_BITS) + (int) (nanos >>> shift);
    }

    private static long upperBound(int bucket) {
        int shift = Math.max(0, (bucket >>> SUB_BUCKET_BITS) - 1);
        return ((long) (bucket - (shift << SUB_BUCKET_BITS)) + 1 << shift) - 1;
    }
}
