package io.raftkv.metrics;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** Metrics for the backups that this node sends. */
public final class BackupMetrics {
    private final AtomicInteger running = new AtomicInteger();
    private final LongAdder sent;
    private final LongAdder failed;
    private final LongAdder bytes;

    BackupMetrics(Metrics metrics) {
        sent = metrics.counter(MetricsCatalog.BACKUP_STREAMS, "success");
        failed = metrics.counter(MetricsCatalog.BACKUP_STREAMS, "failure");
        bytes = metrics.counter(MetricsCatalog.BACKUP_BYTES);
        metrics.gauge(MetricsCatalog.BACKUP_RUNNING, running::get);
    }

    public RunningBackup running() {
        running.incrementAndGet();
        return running::decrementAndGet;
    }

    /** Records an archive that was sent completely, as far as this node can determine. */
    public void sent(long archiveBytes) {
        sent.increment();
        bytes.add(archiveBytes);
    }

    public void failed() {
        failed.increment();
    }
}
