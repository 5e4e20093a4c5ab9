package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.snapshot.SnapshotManifest;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * One moment in a history that can be restored: verified archives that continue each other, and the last entry to
 * restore. {@link RestorePointSearch} finds one, {@link BackupExtractor} restores it.
 *
 * @param archives one with a snapshot, then those that continue it, as far as they are needed
 * @param last the last entry that is restored
 * @param stampMillis leader's time at that entry, milliseconds since 1970
 */
public record RestorePoint(List<VerifiedBackup> archives, LogPosition last, long stampMillis) {
    public RestorePoint {
        archives = List.copyOf(archives);
    }

    /**
     * The end of one archive.
     *
     * @throws BackupInvalidException if it continues another one
     */
    public static RestorePoint endOf(VerifiedBackup backup) throws BackupInvalidException {
        return endOf(List.of(backup));
    }

    /**
     * The end of a chain.
     *
     * @param archives one with a snapshot, then those that continue it, in order; at least one
     * @throws BackupInvalidException if one does not follow the one before: it names both
     */
    public static RestorePoint endOf(List<VerifiedBackup> archives) throws BackupInvalidException {
        ArchiveChainValidator chain = ArchiveChainValidator.begin(archives.get(0));
        for (VerifiedBackup next : archives.subList(1, archives.size())) {
            chain.add(next);
        }
        VerifiedBackup end = archives.get(archives.size() - 1);
        return new RestorePoint(archives, end.last(), chain.stampMillis());
    }

    /** What the restore starts with. */
    public SnapshotManifest snapshot() {
        return archives.get(0).snapshot().orElseThrow();
    }

    public UUID clusterId() {
        return archives.get(0).clusterId();
    }

    /** The restored state; empty if no archive describes the state after this entry. */
    public Optional<ArchivedState> state() {
        if (last.equals(snapshot().position())) {
            return Optional.of(ArchivedState.of(snapshot()));
        }
        return end().state().filter(state -> state.index() == last.index());
    }

    /** Entries of the log that are restored behind the snapshot. */
    public long logEntries() {
        return last.index() - snapshot().index();
    }

    /** Bytes that a restore writes at most. */
    public long sizeBytes() {
        return archives.stream().mapToLong(VerifiedBackup::sizeBytes).sum();
    }

    /** What an operator should know even though this can be restored. */
    public List<String> warnings() {
        return archives.stream().flatMap(archive -> archive.warnings().stream()).toList();
    }

    /** Whether all of a single archive is restored as it is. */
    boolean isWholeArchive() {
        return archives.size() == 1 && last.equals(end().last());
    }

    private VerifiedBackup end() {
        return archives.get(archives.size() - 1);
    }
}
