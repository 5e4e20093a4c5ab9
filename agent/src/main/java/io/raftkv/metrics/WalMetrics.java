package io.raftkv.metrics;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Metrics for the write-ahead log and group commits. */
public final class WalMetrics {
    private final AdderHistogram fsyncDuration;
    private final AdderHistogram batchSize;
    private final AdderHistogram batchWait;
    private final LongAdder appendedBytes;
    private final LongAdder appendedEntries;
    private final LongAdder appendErrors;
    private final LongAdder fsyncErrors;
    private final LongAdder readErrors;
    private final LongAdder corruptReads;
    private final LongAdder tornTails;
    private final LongAdder compactions;
    private final LongAdder failedCompactions;
    private final LongAdder reclaimedBytes;
    private final AdderHistogram compactionDuration;
    private final AtomicLong lastCompactionMillis = new AtomicLong();
    private final AtomicLong replayNanos = new AtomicLong();
    private volatile double diskFailedSeconds;

    WalMetrics(Metrics metrics) {
        fsyncDuration = metrics.histogram(MetricsCatalog.WAL_FSYNC, HistogramBuckets.FORCE);
        batchSize = metrics.histogram(MetricsCatalog.WAL_BATCH_SIZE, HistogramBuckets.COUNT);
        batchWait = metrics.histogram(MetricsCatalog.WAL_BATCH_WAIT, HistogramBuckets.LATENCY);
        appendedBytes = metrics.counter(MetricsCatalog.WAL_APPENDED_BYTES);
        appendedEntries = metrics.counter(MetricsCatalog.WAL_APPENDED_ENTRIES);
        appendErrors = metrics.counter(MetricsCatalog.WAL_ERRORS, "append", "io");
        fsyncErrors = metrics.counter(MetricsCatalog.WAL_ERRORS, "fsync", "io");
        readErrors = metrics.counter(MetricsCatalog.WAL_ERRORS, "read", "io");
        corruptReads = metrics.counter(MetricsCatalog.WAL_ERRORS, "read", "corrupt");
        tornTails = metrics.counter(MetricsCatalog.WAL_ERRORS, "read", "torn_tail");
        compactions = metrics.counter(MetricsCatalog.COMPACTIONS, "success");
        failedCompactions = metrics.counter(MetricsCatalog.COMPACTIONS, "failure");
        reclaimedBytes = metrics.counter(MetricsCatalog.COMPACTION_RECLAIMED);
        compactionDuration = metrics.histogram(MetricsCatalog.COMPACTION_DURATION, HistogramBuckets.LATENCY);
        metrics.gauge(MetricsCatalog.COMPACTION_LAST_SUCCESS, () -> lastCompactionMillis.get() / 1000.0);
        metrics.gauge(MetricsCatalog.WAL_REPLAY, () -> replayNanos.get() / 1e9);
        metrics.gauge(MetricsCatalog.DISK_FAILURE, () -> diskFailedSeconds);
    }

    /**
     * Records a proposed group commit.
     *
     * @param oldestWaitNanos how long its first operation waited
     */
    public void proposed(int commands, long oldestWaitNanos) {
        batchSize.observe(commands);
        batchWait.observe(oldestWaitNanos);
    }

    /** Records entries that were written and fsynced. */
    public void appended(int entries, long bytes, long fsyncNanos) {
        appendedEntries.add(entries);
        appendedBytes.add(bytes);
        fsyncDuration.observe(fsyncNanos);
    }

    /** Records the deletion of segments that a snapshot covers. */
    public void compacted(long bytes, long nanos) {
        compactionDuration.observe(nanos);
        compactions.increment();
        reclaimedBytes.add(bytes);
        lastCompactionMillis.set(System.currentTimeMillis());
    }

    public void compactionFailed() {
        failedCompactions.increment();
    }

    /** @param duringFsync whether the fsync failed, rather than the write */
    public void failed(boolean duringFsync) {
        (duringFsync ? fsyncErrors : appendErrors).increment();
    }

    /** @param corrupt whether the data read differs from the data written */
    public void readFailed(boolean corrupt) {
        (corrupt ? corruptReads : readErrors).increment();
    }

    /** Records that an incomplete append was truncated at startup. */
    public void tornTailTruncated() {
        tornTails.increment();
    }

    /** @param epochSeconds the time at which the agent last exited because of a disk failure, or 0 if it never has */
    public void setLastDiskFailureTime(double epochSeconds) {
        diskFailedSeconds = epochSeconds;
    }

    public void replayed(long nanos) {
        replayNanos.set(nanos);
    }
}
