package io.raftkv.node.bootstrap;

import io.raftkv.command.FormatVersions;
import io.raftkv.command.StateHeader;
import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.rocks.CheckpointFiles;
import io.raftkv.rocks.CheckpointableKeySpace;
import io.raftkv.snapshot.FileHasher;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotFileEntry;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.statemachine.ClockRecord;
import io.raftkv.statemachine.ConsulRecord;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceReader;
import io.raftkv.statemachine.KeySpaceView;
import io.raftkv.statemachine.NestingRecord;
import io.raftkv.statemachine.RevisionsRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates snapshots of a state and publishes received snapshots. This is the only class in the package that uses
 * RocksDB.
 *
 * <p>Calls are serialized and block while the changes since the last snapshot are written, so they must never run on
 * the apply thread.
 */
public final class SnapshotPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotPublisher.class);
    private static final String ROCKS_LOG_SUFFIX = ".log";

    private final Disk disk;
    private final SnapshotStore store;

    public SnapshotPublisher(Disk disk, SnapshotStore store) {
        this.disk = disk;
        this.store = store;
    }

    /** Returns the files needed to build a state from a snapshot. */
    public static CheckpointFiles source(PublishedSnapshot snapshot) {
        return new CheckpointFiles(
                snapshot.directory(),
                snapshot.manifest().files().stream()
                        .map(SnapshotFileEntry::name)
                        .toList());
    }

    /**
     * Publishes a snapshot at or slightly after the current applied index.
     *
     * @return the new snapshot, or the existing snapshot if nothing has been applied since
     * @throws KeySpaceException if RocksDB fails
     */
    public synchronized PublishedSnapshot create(CheckpointableKeySpace state, SnapshotOrigin origin)
            throws IOException {
        long startNanos = System.nanoTime();
        PublishedSnapshot published = withStagingDirectory(staging -> {
            state.checkpoint(staging);
            return store.publish(staging, manifest(state, staging, origin, syncAndHashFiles(staging)));
        });
        LOG.info(
                "snapshot published path={} index={} term={} keys={} bytes={} millis={}",
                published.directory(),
                published.manifest().index(),
                published.manifest().term(),
                published.manifest().keyCount(),
                published.manifest().sizeBytes(),
                (System.nanoTime() - startNanos) / 1_000_000);
        return published;
    }

    /**
     * Fully verifies the snapshot in {@code received} and publishes it locally. The source directory is unchanged, and
     * its immutable files are hard-linked. Files that the manifest does not list are ignored.
     *
     * @throws SnapshotInvalidException if the snapshot does not match its manifest, in which case nothing is published
     */
    public synchronized PublishedSnapshot adopt(CheckpointableKeySpace keySpace, Path received) throws IOException {
        SnapshotManifest manifest = SnapshotVerificationLevel.QUICK.verify(disk, received);
        PublishedSnapshot published = withStagingDirectory(staging -> adopt(keySpace, received, manifest, staging));
        LOG.info("snapshot adopted path={} index={}", published.directory(), manifest.index());
        return published;
    }

    private PublishedSnapshot adopt(
            CheckpointableKeySpace keySpace, Path received, SnapshotManifest manifest, Path staging)
            throws IOException {
        disk.createDirectories(staging);
        for (SnapshotFileEntry entry : manifest.files()) {
            CheckpointFiles.transfer(disk, received, staging, entry.name());
            fsync(staging.resolve(entry.name()));
            if (!FileHasher.sha256(disk, staging.resolve(entry.name())).equals(entry.sha256())) {
                throw new SnapshotInvalidException(
                        received, "file " + entry.name() + " is corrupt: its SHA-256 differs from the manifest");
            }
        }
        try (KeySpaceView state = keySpace.openCheckpoint(staging)) {
            Optional<String> mismatch = manifest.findMismatch(state.header());
            if (mismatch.isPresent()) {
                throw new SnapshotInvalidException(received, mismatch.get());
            }
        } catch (KeySpaceException e) {
            throw new SnapshotInvalidException(received, e.getMessage());
        }
        return store.publish(staging, manifest);
    }

    private interface StagingAction {
        PublishedSnapshot build(Path staging) throws IOException;
    }

    /**
     * Runs an action in a staging directory. After a failure the directory is deleted immediately, because the cause
     * may be a full disk.
     */
    private PublishedSnapshot withStagingDirectory(StagingAction stagingAction) throws IOException {
        Path staging = store.newStaging();
        try {
            return stagingAction.build(staging);
        } catch (IOException | RuntimeException e) {
            try {
                disk.deleteTree(staging);
            } catch (IOException cleanupFailure) {
                LOG.warn("cannot remove unfinished snapshot path={} error={}", staging, cleanupFailure.toString());
            }
            throw e;
        }
    }

    private static SnapshotManifest manifest(
            CheckpointableKeySpace keySpace, Path staging, SnapshotOrigin origin, List<SnapshotFileEntry> files) {
        // Read the header from the checkpoint, because the live state keeps changing while the checkpoint is created.
        try (KeySpaceView state = keySpace.openCheckpoint(staging)) {
            StateHeader header = state.header();
            return new SnapshotManifest(
                    formatVersion(state),
                    origin.clusterId(),
                    origin.epoch(),
                    header.applied().index(),
                    header.applied().term(),
                    header.revision(),
                    header.stampMillis(),
                    header.keyCount(),
                    header.dataBytes(),
                    header.hash().toHex(),
                    origin.members().apply(state),
                    files,
                    System.currentTimeMillis(),
                    origin.createdBy());
        }
    }

    private List<SnapshotFileEntry> syncAndHashFiles(Path staging) throws IOException {
        Optional<PublishedSnapshot> previous = store.newest();
        Map<String, SnapshotFileEntry> known = new HashMap<>();
        previous.ifPresent(snapshot -> snapshot.manifest().files().forEach(entry -> known.put(entry.name(), entry)));
        List<SnapshotFileEntry> files = new ArrayList<>();
        for (Path file : disk.list(staging)) {
            String name = file.getFileName().toString();
            if (name.endsWith(ROCKS_LOG_SUFFIX)) {
                // This file is empty because RocksDB's WAL is disabled. A snapshot must contain nothing to replay.
                disk.delete(file);
                continue;
            }
            SnapshotFileEntry entry = known.get(name);
            // Shared files were fsynced and hashed for the previous snapshot, so only changed files cost time.
            boolean shared = entry != null
                    && disk.isSameFile(file, previous.orElseThrow().directory().resolve(name));
            files.add(shared ? entry : new SnapshotFileEntry(name, fsync(file), FileHasher.sha256(disk, file)));
        }
        return files;
    }

    private long fsync(Path path) throws IOException {
        try (DiskFile file = disk.openForWriting(path)) {
            file.sync();
            return file.size();
        }
    }

    private static int formatVersion(KeySpaceReader state) {
        if (NestingRecord.existsIn(state)) {
            return FormatVersions.NESTING;
        }
        if (RevisionsRecord.read(state).isPresent()) {
            return FormatVersions.HISTORY;
        }
        if (ConsulRecord.read(state).isPresent()) {
            return FormatVersions.CONSUL;
        }
        return ClockRecord.existsIn(state) ? FormatVersions.TTL : FormatVersions.INITIAL;
    }
}
