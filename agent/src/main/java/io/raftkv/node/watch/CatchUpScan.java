package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads past changes once for many cursors, so that no watcher scans the other watchers' changes on its own. The first
 * cursor always advances. The others advance as far as the scan's memory allows. Each instance is used once.
 */
final class CatchUpScan {
    /** Once the batches have this total size, only the first cursor's batch grows. */
    private static final long SHARED_BYTES_MAX = 1 << 20;

    private final WatchCursor first;
    private final long dispatchedRevision;
    private final Map<WatchCursor, EventBatch> batches = new LinkedHashMap<>();
    /** The cursors whose batches accept more changes. */
    private final WatchedRangeIndex<List<WatchCursor>> open = new WatchedRangeIndex<>();

    private final List<List<WatchCursor>> matches = new ArrayList<>();
    /** None of the ranges has a change after this revision, up to the dispatched revision. */
    private long lastChange;

    private boolean needsReplacedValues;
    private long bytes;
    private long scannedRevision;

    CatchUpScan(Watcher first, long dispatchedRevision) {
        this.first = WatchCursor.of(first);
        this.dispatchedRevision = dispatchedRevision;
        include(first);
    }

    /** Adds a watcher whose position is not below that of the first watcher. */
    void include(Watcher watcher) {
        WatchCursor cursor = WatchCursor.of(watcher);
        if (batches.putIfAbsent(cursor, new EventBatch(cursor.subject())) == null) {
            open.computeIfAbsent(cursor.subject().range(), ArrayList::new).add(cursor);
            lastChange = Math.max(lastChange, watcher.topic.lastChange);
            needsReplacedValues |= cursor.subject().format().needsReplacedValues();
        }
    }

    /** Reads from the watch buffer. No cursor advances if changes have been evicted. */
    void read(WatchBuffer buffer) {
        finish(buffer.read(first.position(), lastChange, this::isWatched, this::add) ? lastChange : first.position());
    }

    /** Reads from the revision history. No cursor advances if changes have been compacted. */
    CatchUpScan read(KeySpaceReader view, long startNanos) {
        finish(new StoredChangeScan(view, needsReplacedValues, startNanos, this::isWatched, this::add)
                .read(first.position(), lastChange));
        return this;
    }

    /** Returns the included cursors or, after the read, the cursors that advance. */
    Set<WatchCursor> cursors() {
        return batches.keySet();
    }

    PreparedResponse response(WatchCursor cursor) {
        return PreparedResponse.of(cursor.subject(), batches.get(cursor), scannedRevision);
    }

    private void finish(long reached) {
        scannedRevision = reached >= lastChange ? dispatchedRevision : reached;
        batches.keySet().removeIf(cursor -> cursor.position() >= scannedRevision);
    }

    private boolean isWatched(Bytes key) {
        matches.clear();
        open.find(key, matches);
        return !matches.isEmpty();
    }

    /** Adds the change whose key was last passed to {@link #isWatched}, and returns whether any batch accepts more. */
    private boolean add(KeyChangeEvent change) {
        for (List<WatchCursor> ofRange : matches) {
            WatchSpec spec = ofRange.get(0).subject();
            ofRange.removeIf(cursor -> change.revision() > cursor.position() && !add(cursor, change));
            if (ofRange.isEmpty()) {
                open.remove(spec.range());
            }
        }
        return !open.all().isEmpty();
    }

    private boolean add(WatchCursor cursor, KeyChangeEvent change) {
        EventBatch batch = batches.get(cursor);
        if (bytes < SHARED_BYTES_MAX || cursor.equals(first)) {
            KeyChangeEvent event = change.limitedTo(cursor.subject());
            bytes += event.estimatedBytes(true);
            return batch.add(event);
        }
        if (!batch.tryEndBefore(change)) {
            batches.remove(cursor);
        }
        return false;
    }
}
