package io.raftkv.raft;

import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.CommittedEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The state machine that the Raft engine drives, including its snapshots. {@link #publish} runs on the snapshot thread,
 * and all other mutating calls run on the single apply thread. Any exception stops the node, unless it comes from
 * publishing.
 */
public interface ReplicatedStateMachine {
    StateHeader header();

    /** Applies consecutive entries in one commit. Entries at or below the applied index are skipped. */
    ApplyResult apply(List<CommittedEntry> entries);

    /**
     * Advances the applied position past entries without commands. Does nothing if the position has already been
     * reached.
     */
    void skip(LogPosition position);

    /** Stores the current configuration in the state itself, so that every checkpoint contains it. */
    void recordMembership(Membership membership);

    /**
     * Creates and publishes a checkpoint. The snapshot's index is read from the checkpoint and is at least the current
     * applied index.
     */
    PublishedSnapshot publish() throws IOException;

    /** Returns the latest published snapshot. */
    Optional<PublishedSnapshot> newestSnapshot();

    /**
     * Verifies a snapshot from the leader against its manifest, publishes it locally and replaces the entire state with
     * it. Keeps the state if it is already at or beyond the snapshot.
     */
    SnapshotManifest install(Path directory) throws IOException;
}
