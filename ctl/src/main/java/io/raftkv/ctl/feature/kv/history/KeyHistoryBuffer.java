package io.raftkv.ctl.feature.kv.history;

import io.raftkv.ctl.base.output.HeapLimit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Collects the key changes to display, oldest first. The buffer is bounded, so that a large history cannot exhaust
 * memory.
 */
final class KeyHistoryBuffer implements KeyHistoryVisitor {
    private static final long EVENT_OVERHEAD_BYTES = 400;

    private final int limit;
    private final Deque<KeyHistoryItem> items = new ArrayDeque<>();
    private final List<KeyHistoryGap> gaps = new ArrayList<>();
    private final ChangeBurstTracker burstTracker = new ChangeBurstTracker();
    private int count;
    private long bytes;
    private long omitted;

    /** @param limit the number of most recent changes to keep */
    KeyHistoryBuffer(int limit) {
        this.limit = limit;
    }

    @Override
    public void add(KeyHistoryGap gap) {
        items.add(gap);
        gaps.add(gap);
        burstTracker.addGap();
    }

    @Override
    public void add(String line, KeyHistoryGap unseen, long epoch, Optional<KeyHistoryPosition> previousEnd) {
        KeyEvent event = KeyEvent.of(line, unseen);
        add(
                event,
                event.index() != null
                        ? Optional.of(new UndoPoint(epoch, event.index() - 1))
                        : previousEnd.map(end -> new UndoPoint(end.epoch(), end.index())));
    }

    /** @param before the point from which the change can be undone, or empty if it predates the available history */
    void add(KeyEvent event, Optional<UndoPoint> before) {
        burstTracker.add(event, before);
        items.add(event);
        count++;
        bytes += size(event);
        while (count > limit || bytes > HeapLimit.BUFFER_BYTES_MAX && count > 1) {
            if (items.remove() instanceof KeyEvent oldest) {
                count--;
                bytes -= size(oldest);
                omitted++;
            }
        }
    }

    ChangeBurstTracker burstTracker() {
        return burstTracker;
    }

    long omitted() {
        return omitted;
    }

    /** Returns all gaps, including those before the oldest retained change. */
    List<KeyHistoryGap> gaps() {
        return gaps;
    }

    List<KeyHistoryItem> items() {
        return List.copyOf(items);
    }

    private static long size(KeyEvent event) {
        return EVENT_OVERHEAD_BYTES
                + event.key().length()
                + (event.value() == null ? 0 : event.value().length());
    }
}
