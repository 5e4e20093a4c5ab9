package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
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
    private final List<KeyDifference> firstDifferences = new ArrayList<>();
    private final Map<String, DiffTotals> totalsByKind = new HashMap<>();
    private long count;

    private StateDiff(int limit) {
        this.limit = limit;
    }

    static StateDiff of(KeySpaceReader a, KeySpaceReader b, int limit, KeyNamespace... spaces) {
        StateDiff diff = new StateDiff(limit);
        for (KeyNamespace keyNamespace : spaces) {
            walk(a, b, keyNamespace, KeyRange.ALL, (key, inA, inB) -> diff.addDifference(keyNamespace, key, inA, inB));
        }
        return diff;
    }

    /** Receives each key that differs between the two states. */
    interface Visitor {
        /** @param inA the value in A; like {@code inB}, {@code null} if the key is absent */
        void onDifference(Bytes key, StoredValue inA, StoredValue inB);
    }

    /** Returns the sum for these kinds, which are listed in {@link KeyDifference}. */
    DiffTotals totals(String... kinds) {
        DiffTotals sum = DiffTotals.NONE;
        for (String kind : kinds) {
            DiffTotals totals = totalsByKind.getOrDefault(kind, DiffTotals.NONE);
            sum = new DiffTotals(sum.keys() + totals.keys(), sum.bytes() + totals.bytes());
        }
        return sum;
    }

    List<KeyDifference> firstDifferences() {
        return List.copyOf(firstDifferences);
    }

    long count() {
        return count;
    }

    /** Visits the keys of a range that differ, in order. */
    static void walk(
            KeySpaceReader inA, KeySpaceReader inB, KeyNamespace keyNamespace, KeyRange range, Visitor visitor) {
        PagedCursor a = new PagedCursor(inA, keyNamespace, range);
        PagedCursor b = new PagedCursor(inB, keyNamespace, range);
        while (a.peek() != null || b.peek() != null) {
            int order = a.peek() == null
                    ? 1
                    : b.peek() == null ? -1 : a.peek().key().compareTo(b.peek().key());
            if (order < 0) {
                PagedCursor.Entry only = a.next();
                visitor.onDifference(only.key(), only.value(), null);
            } else if (order > 0) {
                PagedCursor.Entry only = b.next();
                visitor.onDifference(only.key(), null, only.value());
            } else {
                PagedCursor.Entry one = a.next();
                StoredValue other = b.next().value();
                if (!one.value().equals(other)) {
                    visitor.onDifference(one.key(), one.value(), other);
                }
            }
        }
    }

    private void addDifference(KeyNamespace keyNamespace, Bytes key, StoredValue a, StoredValue b) {
        count++;
        String kind = kind(a, b);
        long bytes = (long) key.length() + (b == null ? a : b).value().length();
        totalsByKind.merge(kind, DiffTotals.NONE.plus(bytes), (before, one) -> before.plus(bytes));
        if (firstDifferences.size() >= limit) {
            return;
        }
        PrintableBytes shown = PrintableBytes.of(key);
        firstDifferences.add(new KeyDifference(
                PrintableBytes.spaceName(keyNamespace),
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
        if (!a.value().equals(b.value())) {
            return "value";
        }
        if (a.flags() != b.flags()) {
            return "flags";
        }
        if (a.holder() != b.holder() && (a.lockCount() > 0 || b.lockCount() > 0)) {
            return "holder";
        }
        return a.revision() == b.revision() ? "metadata" : "revision";
    }

    /** Iterates over a key range in order, reading one page at a time. */
    private static final class PagedCursor {
        private final KeySpaceReader reader;
        private final KeyNamespace keyNamespace;
        private final Deque<Entry> page = new ArrayDeque<>();
        private KeyRange remaining;
        private boolean atEnd;

        record Entry(Bytes key, StoredValue value) {}

        PagedCursor(KeySpaceReader reader, KeyNamespace keyNamespace, KeyRange range) {
            this.reader = reader;
            this.keyNamespace = keyNamespace;
            this.remaining = range;
        }

        Entry peek() {
            if (page.isEmpty() && !atEnd) {
                long[] bytes = {0};
                atEnd = true;
                reader.scan(keyNamespace, remaining, false, (key, value) -> {
                    page.add(new Entry(key, value));
                    bytes[0] += value.value().length();
                    atEnd = page.size() < PAGE_KEYS && bytes[0] < PAGE_BYTES;
                    return atEnd;
                });
                if (!atEnd) {
                    remaining = new KeyRange(page.getLast().key().successor(), remaining.end());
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
