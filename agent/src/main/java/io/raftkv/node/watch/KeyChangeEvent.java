package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.StoredValue;

/**
 * A change to one key, as delivered to a watcher.
 *
 * @param previous the replaced revision, or 0 if there was none
 * @param bookmark the revision of the last change in the same command, or 0 in the initial state after a reset
 * @param committedNanos the {@link System#nanoTime} at which this node applied the change
 * @param value the value, which is empty unless the kind is {@code PUT}
 * @param stored the complete new value; {@code null} for a deletion, or unless the encoder needs it
 * @param replaced the complete previous value; {@code null} for a new key, or unless the encoder needs it
 */
public record KeyChangeEvent(
        long revision,
        long previous,
        long bookmark,
        long committedNanos,
        KeyChangeKind kind,
        Bytes key,
        Bytes value,
        StoredValue stored,
        StoredValue replaced) {

    /** The approximate wire size of the numbers and field names. */
    private static final int OVERHEAD_BYTES = 80;

    KeyChangeEvent(
            long revision,
            long previous,
            long bookmark,
            long committedNanos,
            KeyChangeKind kind,
            Bytes key,
            Bytes value) {
        this(revision, previous, bookmark, committedNanos, kind, key, value, null, null);
    }

    /**
     * Creates the event for an existing key in the initial state after a reset.
     *
     * @param value the value, or {@code null} if values were not requested
     */
    public static KeyChangeEvent initial(Bytes key, long revision, Bytes value) {
        KeyChangeKind kind = value == null ? KeyChangeKind.PUT : KeyChangeKind.of(value);
        return new KeyChangeEvent(
                revision, 0, 0, 0, kind, key, value != null && kind == KeyChangeKind.PUT ? value : Bytes.EMPTY);
    }

    /** Returns this event without the values that a watch does not need. */
    KeyChangeEvent limitedTo(WatchSpec spec) {
        return new KeyChangeEvent(
                revision,
                previous,
                bookmark,
                committedNanos,
                kind,
                key,
                spec.values() ? value : Bytes.EMPTY,
                spec.format().needsStoredValues() ? stored : null,
                spec.format().needsReplacedValues() ? replaced : null);
    }

    /** Returns the estimated wire size. */
    int estimatedBytes(boolean withValue) {
        int valueBytes = (stored == null ? value : stored.value()).length()
                + (replaced == null ? 0 : replaced.value().length());
        return OVERHEAD_BYTES + key.length() + (withValue ? valueBytes : 0);
    }
}
