package io.raftkv.node;

import io.raftkv.node.member.EpochOrigin;
import io.raftkv.node.member.PlacementListener;
import io.raftkv.node.revision.HistoryLoss;
import io.raftkv.raft.ProposerListener;

/**
 * Receives a node's background events for metrics. Callbacks run on the originating thread and must not block or throw.
 */
public interface NodeListener extends ProposerListener, PlacementListener {
    NodeListener NONE = new NodeListener() {};

    /** Called when this node gains or loses leadership in a term. */
    default void leadershipChanged(boolean active, long term) {}

    default void automaticSnapshotCreated(long durationNanos) {}

    default void automaticSnapshotFailed() {}

    /** Called when a data write is delayed or rejected because the running snapshot cannot keep up. */
    default void writeThrottled() {}

    /** Reports whether this node's state differs from other members' at the same index, with no majority sharing it. */
    default void divergenceChanged(boolean active) {}

    /**
     * Called after the newest snapshot is scrubbed.
     *
     * @param problems the number of problems found
     */
    default void snapshotScrubbed(long bytes, int problems) {}

    /** Called when all entries that were in the log at startup have been applied. */
    default void replayed(long durationNanos) {}

    /** Called when a snapshot from the leader has replaced the entire state. */
    default void snapshotInstalled() {}

    /**
     * Called when this node is about to open the epoch of a restore or a quorum recovery.
     *
     * @param eventsPreserved whether the restore saved the event log of the cluster that it replaced
     */
    default void epochOpening(EpochOrigin origin, boolean eventsPreserved) {}

    /** Called on the leader when the revision history is erased outside routine compaction. */
    default void historyLost(HistoryLoss loss) {}
}
