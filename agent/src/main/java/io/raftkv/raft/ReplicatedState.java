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
 * The state that the engine drives, and its snapshots. {@link #publish} runs on the snapshot thread; every other
 * changing call comes from the one apply thread. Any exception from here stops the node, except one from publishing.
 */
public interface ReplicatedState {
    StateHeader header();

    /** Applies a run of entries in one commit. Entries at or below the applied index are skipped. */
    ApplyResult apply(List<CommittedEntry> entries);

    /** Moves the applied position over entries that carry no commands. Does nothing when it is there already. */
    void skip(LogPosition position);

    /** Stores the current configuration in the state itself, so that every checkpoint contains it. */
    void recordMembership(Membership membership);

    /** Makes a checkpoint and publishes it; its index is read from it and is at least the applied index now. */
    PublishedSnapshot publish() throws IOException;

    /** The newest published snapshot. */
    Optional<PublishedSnapshot> newestSnapshot();

    /**
     * Verifies a snapshot from the leader against its manifest, publishes it here, and replaces the whole state with
     * it. Replaces nothing if the state is already that far or further.
     */
    SnapshotManifest install(Path directory) throws IOException;
}
