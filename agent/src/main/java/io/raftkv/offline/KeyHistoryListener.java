package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.StateHeader;
import io.raftkv.statemachine.KeyChange;
import io.raftkv.statemachine.StoredValue;

/** Hears everything in order. */
interface KeyHistoryListener {
    /**
     * @param state from which the log leads on
     * @param continues whether it is the earlier state
     * @param complete whether no change of these keys can be missing between the earlier state and this one. Without
     *     an earlier state: whether there was nothing before
     */
    void onStart(StateHeader state, boolean continues, boolean complete);

    /**
     * After {@link #onStart}, and before the first change: what is known of the time before.
     *
     * @param before in the earlier state, {@code null} when absent there
     * @param after at the beginning of this log, {@code null} when absent there
     */
    void onDifference(Bytes key, StoredValue before, StoredValue after);

    void onChange(KeyChange change);

    void onEnd(StateHeader state);
}
