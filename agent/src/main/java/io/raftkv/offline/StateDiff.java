package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.statemachine.KeyRange;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares two states key by key. Counts all differences and keeps the first ones. */
final class StateDiff {
    private static final int PAGE_KEYS = 1000;
    private static final long PAGE_BYTES = 4L << 20;

    private final int limit;
    private final List<KeyDifference> first = new ArrayList<>();
    private final Map<String, DiffTotals> tallies = new HashMap<>();
    private long count;

    private StateDiff(int limit) {
        this.limit = limit;
    }

    static StateDiff of(KeySpaceReader a, KeySpaceReader b, int limit, KeyNamespace... spaces) {
        StateDiff diff = new StateDiff(limit);
        for (KeyNamespace space : spaces) {
            walk(a, b, space, KeyRange.ALL, (key, inA, inB) -> diff.note(space, key, inA, inB));
        }
        return diff;
    }

    /** Hears of a key that is not the same on both sides. */
    interface Visitor {
        /** @param inA {@code null} where it is absent, like {@code inB} */
        void differs(Bytes key, StoredValue inA, StoredValue inB);
    }

    /** @param kind as in {@link KeyDifference} */
    DiffTotals tally(String kind) {
        return tallies.getOrDefault(kind, DiffTotals.NONE);
    }

    List<KeyDifference> first() {
        return List.copyOf(first);
    }

    long count() {
        return count;
    }

    /** Visits the keys of a range that differ, in order. */
    static void walk(KeySpaceReader inA, KeySpaceReader inB, KeyNamespace space, KeyRange range, Visitor visitor) {
        PagedCursor a = new PagedCursor(inA, space, range);
        PagedCursor b = new PagedCursor(inB, space, range);
        while (a.peek() != null || b.peek() != null) {
            int order = a.peek() == null
                    ? 1
                    : b.peek() == null ? -1 : a.peek().key().compareTo(b.peek().key());
            if (order < 0) {
                PagedCursor.Entry only = a.next();
                visitor.differs(only.key(), only.value(), null);
            } else if (order > 0) {
                PagedCursor.Entry only = b.next();
                visitor.differs(only.key(), null, only.value());
            } else {
                PagedCursor.Entry one = a.next();
                StoredValue other = b.next().value();
                if (!one.value().equals(other)) {
                    visitor.differs(one.key(), one.value(), other);
                }
            }
        }
    }

    private void note(KeyNamespace space, Bytes key, StoredValue a, StoredValue b) {
        count++;
        String kind = kind(a, b);
        long bytes = (long) key.length() + (b == null ? a : b).value().length();
        tallies.merge(kind, DiffTotals.NONE.plus(bytes), (before, one) -> before.plus(bytes));
        if (first.size() >= limit) {
            return;
        }
        PrintableBytes shown = PrintableBytes.of(key);
        first.add(new KeyDifference(
                PrintableBytes.name(space),
                shown.data(),
                shown.encoding(),
                a == null ? null : a.revision(),
                b == null ? null : b.revision(),
                kind));
    }

    private static String kind(StoredValue a, StoredValue b) {
        if (b == null) {
            return "only_a";
        }
        if (a == null) {
            return "only_b";
        }
        return a.value().equals(b.value()) ? "revision" : "value";
    }

    /** The keys of a range in order, a page at a time. */
    private static final class PagedCursor {
        private final KeySpaceReader reader;
        private final KeyNamespace space;
        private final Deque<Entry> page = new ArrayDeque<>();
        private KeyRange left;
        private boolean atEnd;

        record Entry(Bytes key, StoredValue value) {}

        PagedCursor(KeySpaceReader reader, KeyNamespace space, KeyRange range) {
            this.reader = reader;
            this.space = space;
            this.left = range;
        }

        Entry peek() {
            if (page.isEmpty() && !atEnd) {
                long[] bytes = {0};
                atEnd = true;
                reader.scan(space, left, false, (key, value) -> {
                    page.add(new Entry(key, value));
                    bytes[0] += value.value().length();
                    atEnd = page.size() < PAGE_KEYS && bytes[0] < PAGE_BYTES;
                    return atEnd;
                });
                if (!atEnd) {
                    left = new KeyRange(page.getLast().key().successor(), left.end());
                }
            }
            return page.peek();
        }

        Entry next() {
            peek();
            return page.remove();
        }
    }
}
