package io.raftkv.node.revision;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.ChangeRecord;
import io.raftkv.statemachine.KeyOverlay;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.OverlayReader;
import io.raftkv.statemachine.RevisionsRecord;
import io.raftkv.statemachine.ScanVisitor;
import io.raftkv.statemachine.StoredValue;
import java.util.Collections;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;

/**
 * Reads a range of client keys as of an earlier revision, by overlaying the value that each key's first later change
 * replaced. The header, system records and keys outside the range are those of the underlying view.
 */
public final class RevisionReader implements KeySpaceReader {
    private static final long HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 16;
    private static final int HEAP_BYTES_PER_KEY = 112;

    private final KeySpaceReader view;
    private final KeySpaceReader merged;
    private final NavigableMap<Bytes, ChangedKey> changed;

    /** @param revision the key's revision at the time that is read, or 0 if the key was absent */
    record ChangedKey(long revision, boolean existsNow) {}

    /** The keys of a range that changed after some revision, up to {@code upTo}. */
    record Changes(KeyRange range, long upTo, NavigableMap<Bytes, ChangedKey> keys) {}

    private RevisionReader(KeySpaceReader view, NavigableMap<Bytes, ChangedKey> changed) {
        this.changed = changed;
        this.view = view;
        this.merged = new OverlayReader(view, new ReplacedValues());
    }

    /**
     * Returns a reader that is valid as long as the view. Creating it scans the changes after the revision.
     *
     * @throws ApiException one of the {@link RevisionErrors}, or TOO_LARGE if too many of the range's keys have changed
     */
    public static KeySpaceReader at(KeySpaceReader view, long revision, KeyRange range) {
        requireReadable(view, revision);
        StoredValue single = range.isSingleKey() ? view.get(KeyNamespace.DATA, range.start()) : null;
        if (single != null && single.revision() <= revision) {
            return view;
        }
        return before(scanChanges(view, revision, range), view);
    }

    static void requireReadable(KeySpaceReader view, long revision) {
        long floor = RevisionsRecord.read(view)
                .orElseThrow(RevisionErrors::notEnabled)
                .floor();
        long current = view.header().revision();
        if (revision < floor) {
            throw RevisionErrors.compacted(revision, floor);
        }
        if (revision > current) {
            throw RevisionErrors.future(revision, current);
        }
    }

    /** @param after the state at the end of the changes */
    static KeySpaceReader before(Changes changes, KeySpaceReader after) {
        return changes.keys().isEmpty() ? after : new RevisionReader(after, changes.keys());
    }

    static Changes scanChanges(KeySpaceReader view, long revision, KeyRange range) {
        NavigableMap<Bytes, ChangedKey> keys = new TreeMap<>();
        long[] heapBytes = {0};
        ChangeRecord.scan(view, revision, view.header().revision(), change -> {
            if (range.contains(change.key())) {
                ChangedKey earlier = keys.get(change.key());
                int addedBytes =
                        earlier == null ? HEAP_BYTES_PER_KEY + change.key().length() : 0;
                view.reserveMemory(addedBytes);
                heapBytes[0] += addedBytes;
                boolean existsNow =
                        range.isSingleKey() ? view.get(KeyNamespace.DATA, change.key()) != null : !change.deleted();
                keys.put(
                        change.key(),
                        new ChangedKey(earlier == null ? change.previous() : earlier.revision(), existsNow));
                if (range.isSingleKey()) {
                    return false; // Only the key's first later change matters.
                }
            }
            return heapBytes[0] <= HEAP_BYTES_MAX;
        });
        if (heapBytes[0] > HEAP_BYTES_MAX) {
            throw new ApiException(
                    ErrorCode.TOO_LARGE,
                    "at least " + keys.size()
                            + " of these keys have changed since that revision: read a smaller range or a later revision, or raise limits.memory");
        }
        return new Changes(range, view.header().revision(), keys);
    }

    @Override
    public StoredValue get(KeyNamespace namespace, Bytes key) {
        return merged.get(namespace, key);
    }

    @Override
    public StateHeader header() {
        return view.header();
    }

    @Override
    public Bytes local(String name) {
        return view.local(name);
    }

    @Override
    public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        merged.scan(namespace, range, reverse, visitor);
    }

    @Override
    public long count(KeyRange range) {
        if (range.isEmpty()) {
            return 0;
        }
        long count = view.count(range);
        for (ChangedKey key : changedIn(range).values()) {
            count += (key.revision() == 0 ? 0 : 1) - (key.existsNow() ? 1 : 0);
        }
        return count;
    }

    private NavigableMap<Bytes, ChangedKey> changedIn(KeyRange range) {
        return range.end() == null
                ? changed.tailMap(range.start(), true)
                : changed.subMap(range.start(), true, range.end(), false);
    }

    private final class ReplacedValues implements KeyOverlay {
        @Override
        public boolean contains(KeyNamespace namespace, Bytes key) {
            return namespace == KeyNamespace.DATA && changed.containsKey(key);
        }

        @Override
        public StoredValue get(KeyNamespace namespace, Bytes key) {
            long revision = changed.get(key).revision();
            return revision == 0 ? null : ChangeRecord.loadReplaced(view, revision);
        }

        @Override
        public Iterator<Bytes> keysIn(KeyNamespace namespace, KeyRange range, boolean reverse) {
            if (namespace != KeyNamespace.DATA) {
                return Collections.emptyIterator();
            }
            NavigableSet<Bytes> keys = changedIn(range).navigableKeySet();
            return reverse ? keys.descendingIterator() : keys.iterator();
        }
    }
}
