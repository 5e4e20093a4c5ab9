package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.snapshot.SnapshotManifest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * An archive of which every byte was read and found right.
 *
 * @param manifest of an archive that {@link BackupWriter} made; empty for one that plain {@code tar} made
 * @param snapshot the manifest of the snapshot that a restore uses; empty for an archive that continues another one
 * @param epoch of the last entry
 * @param follows position that its log follows: of the snapshot, or of the last entry of the archive that it
 *     continues
 * @param last position of the last entry that a restore brings back
 * @param lastStampMillis leader's time at that entry, milliseconds since 1970
 * @param state after that entry; empty where the archive does not say it: one of format 1 or of plain {@code tar},
 *     with a log
 * @param files what a restore uses, and where it lies in the archive
 * @param warnings what an operator should know although the backup can be restored
 */
public record VerifiedBackup(
        Path archive,
        Optional<BackupManifest> manifest,
        Optional<SnapshotManifest> snapshot,
        UUID clusterId,
        long epoch,
        LogPosition follows,
        LogPosition last,
        long lastStampMillis,
        Optional<ArchivedState> state,
        List<ArchivedFile> files,
        List<String> warnings) {
    public VerifiedBackup {
        files = List.copyOf(files);
        warnings = List.copyOf(warnings);
    }

    /** Whether a restore needs no other archive. */
    public boolean hasSnapshot() {
        return snapshot.isPresent();
    }

    /** What the archive says of a state: that after its last entry, or else that of its snapshot. */
    public ArchivedState knownState() {
        return state.orElseGet(() -> ArchivedState.of(snapshot.orElseThrow()));
    }

    /** Name of the backup that this one continues. */
    public Optional<String> parent() {
        return manifest.map(BackupManifest::parent);
    }

    /** Bytes that a restore writes. */
    public long sizeBytes() {
        return files.stream().mapToLong(file -> file.entry().sizeBytes()).sum();
    }

    /** Bytes of the log among them. */
    long logBytes() {
        return files.stream()
                .filter(file -> file.entry().isSegment())
                .mapToLong(file -> file.entry().sizeBytes())
                .sum();
    }

    /** Where the segments lie in the archive, with a slash at the end unless empty; absent without a log. */
    Optional<String> segmentsInArchive() {
        return files.stream()
                .filter(file -> file.entry().isSegment())
                .map(file -> ArchiveScan.parent(file.pathInArchive()))
                .findFirst();
    }

    /** Entries of the log after the snapshot, or after the archive that this one continues. */
    public long logEntries() {
        return last.index() - follows.index();
    }
}
