package io.raftkv.raft;

import io.raftkv.snapshot.SnapshotManifest;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Prepares the files that the Raft engine needs in addition to the log. An engine with missing or damaged files might
 * start as an empty leader and acknowledge writes, so the startup rules write these files and the engine only reads
 * them. Must not be used while an engine is running on the same directory.
 */
public interface EngineFileStore {

    /** Reads and validates the stored term and vote. Invalid content is reported in the result and never throws. */
    TermReadResult readTermAndVote() throws IOException;

    /**
     * Replaces and fsyncs the term and vote. A bootstrap writes the highest term in the snapshot and log, and no vote.
     */
    void writeTermAndVote(TermAndVote termAndVote) throws IOException;

    /**
     * Hard-links and fsyncs the snapshot that the engine starts from, deleting any previous snapshot.
     *
     * @param directory a published, verified snapshot
     * @param manifest the manifest for the group, with the group's cluster ID and epoch and the members at the
     *     snapshot. A bootstrap node passes its new epoch and itself as the only voter. Members that install the
     *     snapshot receive this manifest instead of the manifest in {@code directory}
     */
    void placeSnapshot(Path directory, SnapshotManifest manifest) throws IOException;

    /** Makes the engine start from its log alone, which must start at index 1 or be empty. */
    void clearSnapshot() throws IOException;
}
