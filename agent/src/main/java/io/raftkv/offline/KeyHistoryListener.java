package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.KeyChange;
import io.raftkv.statemachine.StoredValue;

/** Receives the events of a key history in order. */
interface KeyHistoryListener {
    /**
     * @param state the state from which the log is replayed
     * @param continues whether that state equals the earlier state
     * @param complete whether no change to the selected keys can be missing between the two states or, without an
     *     earlier state, whether the replay starts at the first entry
     */
    void onStart(StateHeader state, boolean continues, boolean complete);

    /**
     * Reports a difference that predates this log. Called after {@link #onStart} and before the first change.
     *
     * @param before the value in the earlier state, or {@code null} if absent
     * @param after the value at the start of this log, or {@code null} if absent
     */
    void onDifference(Bytes key, StoredValue before, StoredValue after);

    void onChange(KeyChange change);

    /** Reports how far a long replay has come, including the entries before the period. */
    default void onProgress(long index, long lastIndex) {}

    void onEnd(StateHeader state);
}
