package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.Space;
import io.raftkv.store.KeyRange;
import io.raftkv.store.KeySpaceReader;
import io.raftkv.store.StoredValue;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Compares two states key by key. Counts all differences and keeps the first ones. */
final class StateDiff {
    private static final int PAGE_KEYS = 1000;
    private static final long PAGE_BYTES = 4L << 20;

    private final int limit;
    private final List<Difference> first = new ArrayList<>();
    private final Map<String, Tally> tallies = new HashMap<>();
    private long count;

    private StateDiff(int limit) {
        this.limit = limit;
    }

    /**
     * A key that is not the same on both sides. Its value is not shown.
     *
     * @param space {@code data}, or {@code system} for the cluster's own records
     * @param key as text; as base64 where it is not UTF-8
     * @param revisionA {@code null} where it is absent
     * @param kind {@code only_a}, {@code only_b}, {@code revision} or {@code value}
     */
    record Difference(String space, String key, String encoding, Long revisionA, Long revisionB, String kind) {}

    /**
     * Differences of one kind.
     *
     * @param bytes of these keys and their values, in B where they are there, else in A
     */
    record Tally(long keys, long bytes) {
        static final Tally NONE = new Tally(0, 0);

        private Tally plus(long more) {
            return new Tally(keys + 1, bytes + more);
        }
    }

    static StateDiff of(KeySpaceReader a, KeySpaceReader b, int limit, Space... spaces) {
        StateDiff diff = new StateDiff(limit);
        for (Space space : spaces) {
            walk(a, b, space, KeyRange.ALL, (key, inA, inB) -> diff.note(space, key, inA, inB));
        }
        return diff;
    }

    /** Hears of a key that is not the same on both sides. */
    interface Visitor {
        /** @param inA {@code null} where it is absent, like {@code inB} */
        void differs(Bytes key, StoredValue inA, StoredValue inB);
    }

    /** @param kind as in {@link Difference} */
    Tally tally(String kind) {
        return tallies.getOrDefault(kind, Tally.NONE);
    }

    List<Difference> first() {
        return List.copyOf(first);
    }

    long count() {
        return count;
    }

    /** Visits the keys of a range that differ, in order. */
    static void walk(KeySpaceReader inA, KeySpaceReader inB, Space space, KeyRange range, Visitor visitor) {
        Walk a = new Walk(inA, space, range);
        Walk b = new Walk(inB, space, range);
        while (a.peek() != null || b.peek() != null) {
            int order = a.peek() == null
                    ? 1
                    : b.peek() == null ? -1 : a.peek().key().compareTo(b.peek().key());
            if (order < 0) {
                Walk.Entry only = a.next();
                visitor.differs(only.key(), only.value(), null);
            } else if (order > 0) {
                Walk.Entry only = b.next();
                visitor.differs(only.key(), null, only.value());
            } else {
                Walk.Entry one = a.next();
                StoredValue other = b.next().value();
                if (!one.value().equals(other)) {
                    visitor.differs(one.key(), one.value(), other);
                }
            }
        }
    }

    private void note(Space space, Bytes key, StoredValue a, StoredValue b) {
        count++;
        String kind = kind(a, b);
        long bytes = (long) key.length() + (b == null ? a : b).value().length();
        tallies.merge(kind, Tally.NONE.plus(bytes), (before, one) -> before.plus(bytes));
        if (first.size() >= limit) {
            return;
        }
        ShownBytes shown = ShownBytes.of(key);
        first.add(new Difference(
                ShownBytes.name(space),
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
    private static final class Walk {
        private final KeySpaceReader reader;
        private final Space space;
        private final Deque<Entry> page = new ArrayDeque<>();
        private KeyRange left;
        private boolean atEnd;

        record Entry(Bytes key, StoredValue value) {}

        Walk(KeySpaceReader reader, Space space, KeyRange range) {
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

    /**
     * A key or value as it is shown.
     *
     * @param data as text; as base64 where it is not UTF-8
     * @param encoding {@code utf8} or {@code base64}
     */
    record ShownBytes(String data, String encoding) {
        static ShownBytes of(Bytes bytes) {
            return isUtf8(bytes)
                    ? new ShownBytes(bytes.toUtf8(), "utf8")
                    : new ShownBytes(Base64.getEncoder().encodeToString(bytes.unsafeArray()), "base64");
        }

        static String name(Space space) {
            return space == Space.DATA ? "data" : "system";
        }

        /** On one line, and harmless to a terminal. */
        String text() {
            if (encoding.equals("base64")) {
                return "base64:" + data;
            }
            StringBuilder line = new StringBuilder();
            data.codePoints().forEach(point -> {
                if (Character.isISOControl(point)) {
                    line.append(String.format("\\u%04x", point));
                } else {
                    line.appendCodePoint(point);
                }
            });
            return line.toString();
        }

        private static boolean isUtf8(Bytes bytes) {
            try {
                StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.unsafeArray()));
                return true;
            } catch (CharacterCodingException e) {
                return false;
            }
        }
    }
}
