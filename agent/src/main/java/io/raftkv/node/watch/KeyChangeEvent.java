package io.raftkv.node.watch;

import io.raftkv.command.Bytes;

/**
 * What happened to one key, as a watcher is told.
 *
 * @param previous the revision that was replaced; 0 for none
 * @param bookmark the revision of the last change of the same command; 0 in the content after a reset
 * @param committedNanos {@link System#nanoTime} when this node applied it
 * @param value empty unless the kind is {@code PUT}
 */
public record KeyChangeEvent(
        long revision, long previous, long bookmark, long committedNanos, KeyChangeKind kind, Bytes key, Bytes value) {
    /** A larger value would push many changes out of the history, and is read by those who want it. */
    static final int MAX_VALUE_BYTES = 64 << 10;

    /** About what the numbers and the names of the fields take on the wire. */
    private static final int OVERHEAD_BYTES = 80;

    /** A key as part of the content after a reset. @param value {@code null} if it was not asked for */
    public static KeyChangeEvent initial(Bytes key, long revision, Bytes value) {
        KeyChangeKind kind = value == null ? KeyChangeKind.PUT : KeyChangeKind.of(value);
        return new KeyChangeEvent(
                revision, 0, 0, 0, kind, key, value != null && kind == KeyChangeKind.PUT ? value : Bytes.EMPTY);
    }

    /** An estimate of its bytes on the wire. */
    int estimatedBytes(boolean withValue) {
        return OVERHEAD_BYTES + key.length() + (withValue ? value.length() : 0);
    }
}
