package io.raftkv.raft;

import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.ApplyResult;

/**
 * Events that the engine reports to the node. Called on engine threads, the first three on the apply thread: be
 * quick.
 */
public interface EngineListener {
    /** Entries were committed to the key space. */
    default void applied(ApplyResult run) {}

    /** The whole state was replaced by a snapshot from the leader. */
    default void stateReplaced(SnapshotManifest snapshot) {}

    /** This node leads, and has applied every entry of earlier terms. */
    default void leadershipGained(long term) {}

    default void leadershipLost(long term) {}

    /** This node has begun to follow a leader. */
    default void leaderFound() {}

    /** The log now ends at this index, and is forced. Whether these entries are committed is not known yet. */
    default void appended(long lastIndex) {}

    /** Log, state machine or disk has failed. The process must end at once, without answering anybody. */
    void fatal(Throwable cause);
}
