package io.raftkv.statemachine;

import io.raftkv.command.StateHeader;

/** Stores the state machine's keys and values. Supports one writer, the apply thread, and any number of readers. */
public interface KeySpace extends KeySpaceReader, AutoCloseable {
    /**
     * Commits the changes and header atomically with respect to readers, views and checkpoints. Does not fsync, because
     * the WAL provides durability.
     */
    void commit(ChangeSet changeSet, StateHeader header);

    /** Returns a consistent view of the current state. */
    KeySpaceView view();

    @Override
    void close();
}
