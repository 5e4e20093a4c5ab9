package io.raftkv.backup;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.command.LogPosition;
import io.raftkv.snapshot.SnapshotManifest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * An archive that has been read in full and verified.
 *
 * @param manifest the manifest written by {@link BackupWriter}; empty for a plain {@code tar} archive
 * @param snapshot the manifest of the snapshot that a restore uses; empty for an incremental backup
 * @param epoch the last entry's epoch
 * @param follows the position just before the archive's log: the snapshot's position, or the parent's last entry
 * @param last the position of the last restorable entry
 * @param lastStampMillis the leader's timestamp at that entry, in epoch milliseconds
 * @param times the clock readings that a restore by time relies on
 * @param state the state after that entry; empty for a format 1 or plain {@code tar} archive that contains a log
 * @param files the files that a restore uses, with their paths in the archive
 * @param warnings problems that do not prevent a restore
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
        ArchiveTimes times,
        Optional<ArchivedStateSummary> state,
        List<ArchivedFile> files,
        List<String> warnings) {
    public VerifiedBackup {
        files = List.copyOf(files);
        warnings = List.copyOf(warnings);
    }

    /** Returns whether the archive contains a snapshot and can therefore be restored on its own. */
    public boolean hasSnapshot() {
        return snapshot.isPresent();
    }

    /** Returns the state after the last entry if it is known, and otherwise the snapshot's state. */
    public ArchivedStateSummary knownState() {
        return state.orElseGet(() -> ArchivedStateSummary.of(snapshot.orElseThrow()));
    }

    /** Returns the parent backup's name. */
    public Optional<String> parent() {
        return manifest.map(BackupManifest::parent);
    }

    /** Returns the point at which the archive ends. */
    public HistoryPoint end() {
        return new HistoryPoint(
                clusterId.toString(),
                epoch,
                last,
                lastStampMillis,
                state.map(ArchivedStateSummary::stateHash).orElse(null),
                manifest.map(BackupManifest::lineage).orElse(null));
    }

    /**
     * Returns whether this incremental backup comes from the same history as its parent. The timestamp at the joint
     * also exposes a fork within one term, and a fork from a parent that has no lineage.
     */
    public boolean continues(HistoryPoint parent) {
        return parent.leadsTo(end())
                && manifest.map(BackupManifest::followsStampMillis).orElse(0L) <= parent.stampMillis();
    }

    /** Returns the number of bytes that a restore writes. */
    public long sizeBytes() {
        return files.stream().mapToLong(file -> file.entry().sizeBytes()).sum();
    }

    /** Returns the total size of the WAL segments. */
    long logBytes() {
        return files.stream()
                .filter(file -> file.entry().isSegment())
                .mapToLong(file -> file.entry().sizeBytes())
                .sum();
    }

    /**
     * Returns the segments' directory in the archive, which is either "" or ends with a slash. Absent if there is no
     * log.
     */
    Optional<String> segmentsInArchive() {
        return files.stream()
                .filter(file -> file.entry().isSegment())
                .map(file -> ArchiveScanCollector.parent(file.pathInArchive()))
                .findFirst();
    }

    /** Returns the number of log entries after the snapshot or the parent backup. */
    public long logEntries() {
        return last.index() - follows.index();
    }
}
