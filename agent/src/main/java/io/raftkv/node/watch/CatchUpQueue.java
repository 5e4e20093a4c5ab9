package io.raftkv.node.watch;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Groups the watchers that wait for changes from one source into {@link CatchUpScan}s. A watcher keeps its place in the
 * queue until it is removed, and its position must not change meanwhile. Confined to the {@link WatchHub} thread.
 */
final class CatchUpQueue {
    /** Limits the time that a scan and its responses take. */
    private static final int CURSORS_PER_SCAN_MAX = 1000;

    private final UnsentBytesBudget budget;
    private final WatcherQueue queue;
    private final Map<WatchCursor, Set<Watcher>> byCursor = new HashMap<>();
    private final NavigableMap<Long, Set<WatchCursor>> byPosition = new TreeMap<>();

    CatchUpQueue(UnsentBytesBudget budget) {
        this.budget = budget;
        this.queue = new WatcherQueue(budget);
    }

    void add(Watcher watcher) {
        WatchCursor cursor = WatchCursor.of(watcher);
        watcher.loadingChanges = true;
        queue.add(watcher);
        byCursor.computeIfAbsent(cursor, first -> new LinkedHashSet<>()).add(watcher);
        byPosition
                .computeIfAbsent(cursor.position(), first -> new LinkedHashSet<>())
                .add(cursor);
    }

    void remove(Watcher watcher) {
        if (!queue.remove(watcher)) {
            return;
        }
        WatchCursor cursor = WatchCursor.of(watcher);
        watcher.loadingChanges = false;
        byCursor.get(cursor).remove(watcher);
        if (byCursor.remove(cursor, Set.of())) {
            byPosition.get(cursor.position()).remove(cursor);
            byPosition.remove(cursor.position(), Set.of());
        }
    }

    List<Watcher> watchersAt(WatchCursor cursor) {
        return List.copyOf(byCursor.getOrDefault(cursor, Set.of()));
    }

    /** Removes and returns the watchers whose positions are below a revision. */
    List<Watcher> removeBelow(long revision) {
        if (byPosition.lowerKey(revision) == null) {
            return List.of();
        }
        List<Watcher> removed = byPosition.headMap(revision).values().stream()
                .flatMap(Set::stream)
                .flatMap(cursor -> byCursor.get(cursor).stream())
                .toList();
        removed.forEach(this::remove);
        return removed;
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    boolean hasNext() {
        return queue.hasNext();
    }

    /** Plans a scan for the next watcher, and for the watchers whose positions are at most one scan ahead. */
    CatchUpScan next(long dispatchedRevision) {
        Watcher first = queue.next();
        CatchUpScan scan = new CatchUpScan(first, dispatchedRevision);
        int cursors = 0;
        for (Set<WatchCursor> atPosition : byPosition
                .subMap(first.position, first.position + StoredChangeScan.SCANNED_MAX)
                .values()) {
            for (WatchCursor cursor : atPosition) {
                if (++cursors > CURSORS_PER_SCAN_MAX) {
                    return scan;
                }
                Watcher watcher = byCursor.get(cursor).iterator().next();
                if (budget.admits(watcher.client)) {
                    scan.include(watcher);
                }
            }
        }
        return scan;
    }
}
