package io.raftkv.raft;

import io.raftkv.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The files that the engine needs besides the log, prepared before it starts. An engine whose files are missing or
 * damaged might start as an empty leader and acknowledge writes. So the start rules decide and write these files, and
 * the engine only reads them. Must not be used while an engine runs on the same directory.
 */
public interface EngineFiles {

    /** Checks the term and vote found on disk; never throws because of their content. */
    TermReadResult readTermAndVote() throws IOException;

    /** Replaces term and vote, forced. Founding writes the highest term of snapshot and log, and no vote. */
    void writeTermAndVote(TermAndVote termAndVote) throws IOException;

    /**
     * Gives the engine exactly this snapshot to start from, as hard links, forced to disk. Deletes any snapshot that it
     * had before.
     *
     * @param directory a published, verified snapshot
     * @param manifest its manifest as the group must know it, with the group's cluster id and epoch, and the members at
     *     the snapshot. A founder passes its new epoch and itself as the only voter. Members that install the snapshot
     *     get this manifest, not the one in {@code directory}
     */
    void placeSnapshot(Path directory, SnapshotManifest manifest) throws IOException;

    /** The engine starts from its log alone, which must then start at index 1 or be empty. */
    void clearSnapshot() throws IOException;
}
