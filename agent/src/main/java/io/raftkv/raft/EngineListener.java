package io.raftkv.raft;

import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.ApplyResult;

/**
 * Receives events from the Raft engine. Callbacks run on engine threads, the first three on the apply thread, and must
 * return quickly.
 */
public interface EngineListener {
    /** Called after entries are committed to the key space. */
    default void applied(ApplyResult run) {}

    /** Called after a snapshot from the leader has replaced the entire state. */
    default void stateReplaced(SnapshotManifest snapshot) {}

    /** Called when this node is the leader and has applied all entries from earlier terms. */
    default void leadershipGained(long term) {}

    default void leadershipLost(long term) {}

    /** Called when this node starts following a leader. */
    default void leaderFound() {}

    /** Returns whether clients are waiting for changes on this node, which must then learn of each commit promptly. */
    default boolean hasWatchers() {
        return false;
    }

    /**
     * Called when the log, state machine or disk has failed. The process must exit immediately without sending further
     * responses.
     */
    void fatal(Throwable cause);
}
