package io.raftkv.node;

import java.util.concurrent.atomic.LongAdder;

/** Counts the WAL's fsyncs, entries and bytes since the process started. */
public final class WalCounters {
    private final LongAdder fsyncs = new LongAdder();
    private final LongAdder entries = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    public void appended(int appendedEntries, long appendedBytes) {
        fsyncs.increment();
        entries.add(appendedEntries);
        bytes.add(appendedBytes);
    }

    public long fsyncs() {
        return fsyncs.sum();
    }

    public long entries() {
        return entries.sum();
    }

    public long bytes() {
        return bytes.sum();
    }
}
