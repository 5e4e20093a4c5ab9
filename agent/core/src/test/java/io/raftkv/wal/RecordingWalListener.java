package io.raftkv.wal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Records the events that a node exports as metrics, without their durations. */
final class RecordingWalListener implements WalListener {
    private final List<String> events = new ArrayList<>();

    /** Returns the events since the previous call. */
    List<String> drain() {
        List<String> drained = List.copyOf(events);
        events.clear();
        return drained;
    }

    @Override
    public void appended(int entries, long bytes, long fsyncNanos) {
        events.add("appended " + entries + " " + bytes);
    }

    @Override
    public void compacted(long bytes, long nanos) {
        events.add("compacted " + bytes);
    }

    @Override
    public void compactionFailed() {
        events.add("compactionFailed");
    }

    @Override
    public void failed(String operation, Exception cause) {
        events.add("failed");
    }

    @Override
    public void readFailed(IOException cause) {
        events.add("readFailed");
    }
}
