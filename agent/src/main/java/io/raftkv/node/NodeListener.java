package io.raftkv.node;

import io.raftkv.raft.ProposerListener;

/** Hears what a node does by itself, for metrics. Called on the threads that did it: be quick, never throw. */
public interface NodeListener extends ProposerListener {
    NodeListener NONE = new NodeListener() {};

    /** This node has begun or ceased to lead in a term. */
    default void leadershipChanged(boolean active, long term) {}

    default void automaticSnapshotCreated(long durationNanos) {}

    default void automaticSnapshotFailed() {}

    /** Whether this node's state differs from that of others at the same index, and no majority shares it. */
    default void divergenceChanged(boolean active) {}

    /** The newest snapshot was read back. @param problems what was found wrong with it */
    default void snapshotScrubbed(long bytes, int problems) {}

    /** The state holds what the log held at the start. */
    default void replayed(long durationNanos) {}

    /** The whole state was replaced by a snapshot from the leader. */
    default void snapshotInstalled() {}
}
