package io.raftkv.node.bootstrap;

import io.raftkv.api.StopCause;
import io.raftkv.disk.Disk;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.rocks.RebuildableKeySpace;
import io.raftkv.rocks.RocksOptions;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.wal.RecoveredWal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the durable resources that an engine needs, as prepared by the start rules.
 *
 * @param lock the directory lock, held until the node has stopped
 * @param identity the identity with this start's boot counter; its {@link StoredIdentity#fence} survives restarts
 * @param identityFile the file in which a fence is persisted
 * @param snapshot the snapshot to build the state from, or empty to start with an empty state
 * @param wal the open WAL, which begins at or before the entry after {@code snapshot}
 * @param initialMembership only this node when bootstrapping, and empty when joining; used only if there is no snapshot
 *     or log entry
 * @param membersOnDisk the peers' base URLs from the snapshot and the log; empty when bootstrapping or joining
 */
public record PreparedNode(
        DirectoryLock lock,
        StoredIdentity identity,
        IdentityFile identityFile,
        SnapshotStore snapshots,
        Optional<PublishedSnapshot> snapshot,
        RecoveredWal wal,
        Membership initialMembership,
        Set<String> membersOnDisk)
        implements AutoCloseable {

    public PeerAddress self() {
        return PeerAddress.parse(identity.address());
    }

    /**
     * Opens the key space with the snapshot's contents, or empty if there is none. The engine applies the rest of the
     * log.
     *
     * @param directory the state directory; existing contents are deleted
     * @throws StartRefusedException if the snapshot's key space is incomplete or does not match its manifest
     */
    public RebuildableKeySpace openState(Disk disk, Path directory, RocksOptions options)
            throws StartRefusedException, IOException {
        if (snapshot.isEmpty()) {
            return RebuildableKeySpace.empty(disk, directory, options);
        }
        RebuildableKeySpace openState;
        try {
            openState = RebuildableKeySpace.of(disk, directory, options, SnapshotPublisher.source(snapshot.get()));
        } catch (KeySpaceException e) {
            if (e.isOutOfSpace()) {
                throw new StartRefusedException(
                        StopCause.NO_SPACE,
                        "the data disk is full: " + e.getMessage(),
                        "free disk space without deleting the node's own files, and start the node again");
            }
            throw unusableSnapshot(e.getMessage());
        }
        Optional<String> mismatch = snapshot.get().manifest().findMismatch(openState.header());
        if (mismatch.isPresent()) {
            openState.close();
            throw unusableSnapshot(mismatch.get());
        }
        return openState;
    }

    private StartRefusedException unusableSnapshot(String reason) {
        return new StartRefusedException(
                StopCause.DATA_UNUSABLE,
                "the snapshot " + snapshot.orElseThrow().directory() + " cannot be used: " + reason,
                "in a cluster, " + ReplaceRemedy.of(identity.nodeId())
                        + ". If the node runs standalone, restore a backup");
    }

    /** Closes the WAL and then releases the lock, if startup fails later. A running node closes the WAL itself. */
    @Override
    public void close() throws IOException {
        try (lock) {
            wal.wal().close();
        }
    }
}
