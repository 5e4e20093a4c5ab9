package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.StateHeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Stores the state machine's keys and values. Supports one writer, the apply thread, and any number of readers. */
public interface KeySpace extends KeySpaceReader, AutoCloseable {
    /**
     * Commits the changes and header atomically with respect to readers, views and checkpoints. Does not fsync, because
     * the WAL provides durability.
     */
    void commit(ChangeSet changeSet, StateHeader header);

    /**
     * Reads client keys that are about to be needed, if the store can do that faster than one key at a time.
     *
     * @param bytesMax the {@link #heapBytes} after which it starts no further read
     * @return the values of any subset of the keys; an empty value means that the key is absent
     */
    default Map<Bytes, Optional<StoredValue>> prefetch(List<Bytes> keys, long bytesMax) {
        return Map.of();
    }

    /** Estimates the memory of a map entry with this key and value, which may be {@code null}. */
    static long heapBytes(Bytes key, StoredValue value) {
        return 200L + key.length() + (value == null ? 0 : value.value().length());
    }

    /** Returns a consistent view of the current state. */
    KeySpaceView view();

    @Override
    void close();
}
