package io.raftkv.node;

import io.raftkv.command.Bytes;
import io.raftkv.command.LogPosition;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.disk.FsyncFailedException;
import io.raftkv.node.bootstrap.SnapshotOrigin;
import io.raftkv.node.bootstrap.SnapshotPublisher;
import io.raftkv.raft.GroupConfiguration;
import io.raftkv.raft.Membership;
import io.raftkv.raft.ReplicatedStateMachine;
import io.raftkv.rocks.CheckpointableKeySpace;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.statemachine.ApplyResult;
import io.raftkv.statemachine.CommittedEntry;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KvStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the Raft engine's replicated state on top of the key space and the snapshot store. */
public final class PersistentStateMachine implements ReplicatedStateMachine {
    /**
     * The name of the state's local value that holds the active configuration, encoded by
     * {@link GroupConfiguration#encode}.
     */
    private static final String MEMBERSHIP = "membership";

    private static final Logger LOG = LoggerFactory.getLogger(PersistentStateMachine.class);

    private final Disk disk;
    private final CheckpointableKeySpace keySpace;
    private final KvStateMachine machine;
    private final SnapshotStore store;
    private final SnapshotPublisher publisher;
    private final SnapshotOrigin origin;
    private final int snapshotsToRetain;

    private volatile PublishedSnapshot newest;

    /** @throws IOException if the published snapshots cannot be listed */
    public PersistentStateMachine(
            Disk disk,
            CheckpointableKeySpace keySpace,
            SnapshotStore store,
            SnapshotOrigin origin,
            int snapshotsToRetain)
            throws IOException {
        this.disk = disk;
        this.keySpace = keySpace;
        this.machine = new KvStateMachine(keySpace);
        this.store = store;
        this.publisher = new SnapshotPublisher(disk, store);
        this.origin = origin;
        this.snapshotsToRetain = snapshotsToRetain;
        this.newest = store.newest().orElse(null);
    }

    /** Returns the configuration that is active at the state's applied index, as stored in the state. */
    public static Optional<Membership> membership(KeySpaceReader state) {
        Bytes encoded = state.local(MEMBERSHIP);
        return encoded == null
                ? Optional.empty()
                : Optional.of(GroupConfiguration.decode(encoded.unsafeArray()).membership());
    }

    @Override
    public StateHeader header() {
        return keySpace.header();
    }

    @Override
    public ApplyResult apply(List<CommittedEntry> run) {
        return machine.apply(run);
    }

    @Override
    public void skip(LogPosition position) {
        machine.skip(position);
    }

    @Override
    public void recordMembership(Membership membership) {
        machine.putLocal(
                MEMBERSHIP, Bytes.wrap(GroupConfiguration.stable(membership).encode()));
    }

    @Override
    public PublishedSnapshot publish() throws IOException {
        newest = publisher.create(keySpace, origin);
        prune();
        return newest;
    }

    @Override
    public Optional<PublishedSnapshot> newestSnapshot() {
        return Optional.ofNullable(newest);
    }

    @Override
    public SnapshotManifest install(Path directory) throws IOException {
        SnapshotManifest manifest = SnapshotManifestCodec.read(disk, directory);
        if (keySpace.header().applied().index() >= manifest.index()) {
            return manifest;
        }
        PublishedSnapshot adopted = publisher.adopt(keySpace, directory);
        keySpace.replace(SnapshotPublisher.source(adopted));
        newest = adopted;
        prune();
        return adopted.manifest();
    }

    private void prune() throws IOException {
        try {
            store.prune(snapshotsToRetain);
        } catch (IOException e) {
            if (FsyncFailedException.isCauseOf(e)) {
                throw e;
            }
            // Too many snapshots only cost disk space; the next attempt deletes them.
            LOG.warn("cannot delete old snapshots reason={}", e.toString());
        }
    }
}
