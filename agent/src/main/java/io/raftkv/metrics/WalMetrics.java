package io.raftkv.metrics;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What the write-ahead log and the group commits before it do. */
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

    /** One group commit went out. @param oldestWaitNanos how long its first operation had waited */
    public void proposed(int commands, long oldestWaitNanos) {
        batchSize.observe(commands);
        batchWait.observe(oldestWaitNanos);
    }

    /** Entries were written and forced. */
    public void appended(int entries, long bytes, long fsyncNanos) {
        appendedEntries.add(entries);
        appendedBytes.add(bytes);
        fsyncDuration.observe(fsyncNanos);
    }

    /** Segments that a snapshot made superfluous were deleted. */
    public void compacted(long bytes, long nanos) {
        compactionDuration.observe(nanos);
        compactions.increment();
        reclaimedBytes.add(bytes);
        lastCompactionMillis.set(System.currentTimeMillis());
    }

    public void compactionFailed() {
        failedCompactions.increment();
    }

    /** @param duringFsync whether the disk failed to force what it had taken */
    public void failed(boolean duringFsync) {
        (duringFsync ? fsyncErrors : appendErrors).increment();
    }

    /** @param corrupt whether the disk gave back something else than was written */
    public void readFailed(boolean corrupt) {
        (corrupt ? corruptReads : readErrors).increment();
    }

    /** An unfinished append was cut off at the last start. */
    public void tornTailTruncated() {
        tornTails.increment();
    }

    /** @param epochSeconds when the disk ended an earlier process, 0 for never */
    public void setLastDiskFailureTime(double epochSeconds) {
        diskFailedSeconds = epochSeconds;
    }

    public void replayed(long nanos) {
        replayNanos.set(nanos);
    }
}
