package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * A restorable point in the log, consisting of a verified backup chain and the last entry to restore.
 * {@link RestorePointSearch} finds it, and {@link BackupExtractor} restores it.
 *
 * @param archives a full backup, followed by the incremental backups that are needed
 * @param last the last entry to restore
 * @param stampMillis the leader's timestamp at that entry, in epoch milliseconds
 */
public record RestorePoint(List<VerifiedBackup> archives, LogPosition last, long stampMillis) {
    public RestorePoint {
        archives = List.copyOf(archives);
    }

    /**
     * Returns the restore point at the end of one archive.
     *
     * @throws BackupInvalidException if the archive is incremental
     */
    public static RestorePoint endOf(VerifiedBackup backup) throws BackupInvalidException {
        return endOf(List.of(backup));
    }

    /**
     * Returns the restore point at the end of a chain.
     *
     * @param archives a full backup, followed by any incremental backups in order
     * @throws BackupInvalidException if an archive does not continue the previous one; the message names both
     */
    public static RestorePoint endOf(List<VerifiedBackup> archives) throws BackupInvalidException {
        ArchiveChainValidator chain = ArchiveChainValidator.begin(archives.get(0));
        for (VerifiedBackup next : archives.subList(1, archives.size())) {
            chain.add(next);
        }
        VerifiedBackup end = archives.get(archives.size() - 1);
        return new RestorePoint(archives, end.last(), chain.stampMillis());
    }

    /** Returns the snapshot that the restore starts from. */
    public SnapshotManifest snapshot() {
        return archives.get(0).snapshot().orElseThrow();
    }

    public UUID clusterId() {
        return archives.get(0).clusterId();
    }

    /** Returns the restored state, or empty if no archive records the state after this entry. */
    public Optional<ArchivedStateSummary> state() {
        if (last.equals(snapshot().position())) {
            return Optional.of(ArchivedStateSummary.of(snapshot()));
        }
        return end().state().filter(state -> state.index() == last.index());
    }

    /** Returns the number of log entries that are restored after the snapshot. */
    public long logEntries() {
        return last.index() - snapshot().index();
    }

    /** Returns the maximum number of bytes that a restore writes. */
    public long sizeBytes() {
        return archives.stream().mapToLong(VerifiedBackup::sizeBytes).sum();
    }

    /** Returns the size of the largest log in any one archive. */
    public long largestLogBytes() {
        return archives.stream().mapToLong(VerifiedBackup::logBytes).max().orElse(0);
    }

    /** Returns the problems that do not prevent a restore. */
    public List<String> warnings() {
        return archives.stream().flatMap(archive -> archive.warnings().stream()).toList();
    }

    /** Returns whether the restore consists of exactly one entire archive. */
    public boolean isWholeArchive() {
        return archives.size() == 1 && last.equals(end().last());
    }

    private VerifiedBackup end() {
        return archives.get(archives.size() - 1);
    }
}
