package io.raftkv.command;

/**
 * A half-open range of keys.
 *
 * @param start the first key included
 * @param end the first key excluded; {@code null} for no upper bound
 */
public record KeyRange(Bytes start, Bytes end) {
    public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);

    public static KeyRange prefix(Bytes prefix) {
        return new KeyRange(prefix, prefix.isEmpty() ? null : prefix.endOfPrefix());
    }

    /** Returns the range that contains only this key. */
    public static KeyRange only(Bytes key) {
        return new KeyRange(key, key.successor());
    }

    public boolean isSingleKey() {
        return end != null
                && end.length() == start.length() + 1
                && end.unsafeArray()[start.length()] == 0
                && end.startsWith(start);
    }

    public boolean isEmpty() {
        return end != null && start.compareTo(end) >= 0;
    }

    public boolean contains(Bytes key) {
        return start.compareTo(key) <= 0 && (end == null || key.compareTo(end) < 0);
    }

    public KeyRange intersect(KeyRange other) {
        Bytes from = start.compareTo(other.start) >= 0 ? start : other.start;
        if (end == null || other.end == null) {
            return new KeyRange(from, end == null ? other.end : end);
        }
        return new KeyRange(from, end.compareTo(other.end) <= 0 ? end : other.end);
    }
}
