package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.FileHasher;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotMember;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The manifest data that is derived from a {@link BackupStart}.
 *
 * @param state the state at the starting point, if known
 * @param files the snapshot's files
 */
public record BackupStartMetadata(
        UUID clusterId,
        long epoch,
        LogPosition position,
        long stampMillis,
        List<SnapshotMember> members,
        Optional<ArchivedStateSummary> state,
        Optional<String> parent,
        List<BackupFileEntry> files) {

    static BackupStartMetadata of(Disk disk, BackupStart start) throws IOException {
        if (start instanceof BackupStart.Snapshot snapshot) {
            return of(disk, snapshot.directory());
        }
        BackupStart.Continuation continuation = (BackupStart.Continuation) start;
        return new BackupStartMetadata(
                continuation.clusterId(),
                continuation.epoch(),
                continuation.last(),
                continuation.stampMillis(),
                List.of(),
                Optional.empty(),
                Optional.of(continuation.parent()),
                List.of());
    }

    private static BackupStartMetadata of(Disk disk, Path directory) throws IOException {
        SnapshotManifest snapshot = SnapshotVerificationLevel.QUICK.verify(disk, directory);
        return new BackupStartMetadata(
                snapshot.clusterId(),
                snapshot.epoch(),
                snapshot.position(),
                snapshot.stampMillis(),
                snapshot.members(),
                Optional.of(ArchivedStateSummary.of(snapshot)),
                Optional.empty(),
                files(disk, directory, snapshot));
    }

    /**
     * Lists the files, small metadata files first. Data file digests come from the snapshot and are verified while
     * copying.
     */
    private static List<BackupFileEntry> files(Disk disk, Path directory, SnapshotManifest snapshot)
            throws IOException {
        String prefix = "snapshots/snapshot-" + snapshot.index() + "/";
        Path manifest = directory.resolve(SnapshotManifest.FILE_NAME);
        List<BackupFileEntry> files = new ArrayList<>();
        files.add(new BackupFileEntry(
                prefix + SnapshotManifest.FILE_NAME, Files.size(manifest), FileHasher.sha256(disk, manifest)));
        snapshot.files().stream()
                .map(file -> new BackupFileEntry(prefix + file.name(), file.sizeBytes(), file.sha256()))
                .sorted(Comparator.comparing(BackupFileEntry::isTable))
                .forEach(files::add);
        return files;
    }
}
