package io.raftkv.ctl.service.repository;

import io.raftkv.backup.ArchivedState;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.command.LogPosition;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.util.Check;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BinaryOperator;

/**
 * What the catalogue says about one archive: everything needed to choose one without opening any.
 *
 * @param archive its file name
 * @param sizeBytes of the file
 * @param sha256 of the file, as it lies there
 * @param keyId of the key that it is encrypted with; {@code null} when it is not
 * @param parent id of the backup that this one continues; {@code null} when it stands alone
 * @param snapshot position that its log follows: of its snapshot, or of the last entry of {@code parent}
 * @param snapshotStampMillis leader's time at its snapshot; {@code null} without one, and in entries of older programs
 * @param keyCount of the state after the entry {@code stateIndex}, like {@code stateHash}
 * @param stateIndex that of {@code last}; for archives that know it of their snapshot only, the index of that, and
 *     {@code null} in entries of older programs
 * @param contentBytes that a restore writes
 * @param createdMillis when it was begun, as in its id: by the clock that its age is judged by, not by that of the node
 * @param verification the last one; {@code null} when it was never read back
 * @param drill the last test restore; {@code null} when there was none
 * @param deletingSinceMillis set when a deletion has begun: it is no backup any more; {@code null} otherwise
 */
public record CatalogEntry(
        String id,
        String archive,
        long sizeBytes,
        String sha256,
        String keyId,
        String parent,
        String clusterId,
        long epoch,
        LogPosition snapshot,
        Long snapshotStampMillis,
        LogPosition last,
        long lastStampMillis,
        long keyCount,
        String stateHash,
        Long stateIndex,
        long contentBytes,
        long createdMillis,
        String createdBy,
        BackupCheckResult verification,
        BackupCheckResult drill,
        Long deletingSinceMillis) {
    public CatalogEntry {
        Check.argument(BackupId.isId(id), "'%s' is not a backup ID", id);
        Check.argument(
                BackupId.ofArchive(archive).filter(of -> of.value().equals(id)).isPresent(),
                "'%s' is not an archive of %s",
                archive,
                id);
        Check.argument(sizeBytes >= 0, "negative size: %s", sizeBytes);
        Check.argument(sha256.matches("[0-9a-f]{64}"), "not a SHA-256: %s", sha256);
        Check.argument(parent == null || BackupId.isId(parent), "'%s' is not a backup ID", parent);
        Check.argument(snapshot != null && last != null, "the log position is missing");
    }

    /** What made an archive that says nothing of itself. */
    private static final String PLAIN_TAR = "plain tar";

    /**
     * Orders backups by their position in the log, because the clocks of the nodes that they come from may disagree.
     */
    static final Comparator<CatalogEntry> BY_LOG_POSITION = Comparator.comparingLong(CatalogEntry::epoch)
            .thenComparing(CatalogEntry::last)
            .thenComparingLong(CatalogEntry::createdMillis)
            .thenComparing(CatalogEntry::backupId);

    static final Comparator<CatalogEntry> BY_CREATION_TIME =
            Comparator.comparingLong(CatalogEntry::createdMillis).thenComparing(CatalogEntry::backupId);

    /**
     * The one that a restore would take: of one cluster, that which reaches furthest, whatever the clocks said when it
     * was made. The positions of two clusters cannot be compared, so of their newest ones the last that was made.
     */
    public static Optional<CatalogEntry> newest(Collection<CatalogEntry> entries) {
        Map<String, CatalogEntry> furthest = new HashMap<>();
        entries.forEach(entry -> furthest.merge(entry.clusterId(), entry, BinaryOperator.maxBy(BY_LOG_POSITION)));
        return furthest.values().stream().max(BY_CREATION_TIME);
    }

    /** Of an archive that has just been read back. */
    static CatalogEntry of(BackupId id, StoredArchive stored, VerifiedBackup read, long verifiedMillis) {
        ArchivedState state = read.knownState();
        return new CatalogEntry(
                id.value(),
                stored.name(),
                stored.sizeBytes(),
                stored.sha256(),
                stored.keyId().orElse(null),
                read.parent().orElse(null),
                read.clusterId().toString(),
                read.epoch(),
                read.follows(),
                read.snapshot().map(SnapshotManifest::stampMillis).orElse(null),
                read.last(),
                read.lastStampMillis(),
                state.keyCount(),
                state.stateHash(),
                state.index(),
                read.sizeBytes(),
                id.startedAt().toEpochMilli(),
                read.manifest().map(manifest -> manifest.createdBy()).orElse(PLAIN_TAR),
                BackupCheckResult.good(verifiedMillis, VerificationLevel.CONTENTS),
                null,
                null);
    }

    public BackupId backupId() {
        return new BackupId(id);
    }

    /** Where a backup goes on that continues this one. */
    public BackupStart.Continuation continuation() {
        return new BackupStart.Continuation(id, UUID.fromString(clusterId), epoch, last, lastStampMillis);
    }

    /** The entry after which the state has {@link #keyCount} and {@link #stateHash}. */
    public long effectiveStateIndex() {
        return stateIndex == null ? snapshot.index() : stateIndex;
    }

    /** Whether the archive may hold what only reading it shows, such as a log that cannot be used. */
    boolean isPlainTar() {
        return PLAIN_TAR.equals(createdBy);
    }

    public Optional<String> parentId() {
        return Optional.ofNullable(parent);
    }

    /** Read back and found right; and its last test restore, if it had one, did not fail. */
    public boolean isVerified() {
        boolean restorable = drill == null || drill.good();
        return restorable && verification != null && verification.good();
    }

    /** Whether a test restore failed to bring back what it should. */
    boolean failedToRestore() {
        return drill != null && !drill.good();
    }

    /** Why it may not restore correctly; a backup that was never checked is not in doubt. */
    public Optional<String> checkFailure() {
        if (failedToRestore()) {
            return Optional.of("the test restore of " + id + " failed: " + drill.problem());
        }
        return verification == null || verification.good()
                ? Optional.empty()
                : Optional.of(id + " could not be read back: " + verification.problem());
    }

    public boolean isBeingDeleted() {
        return deletingSinceMillis != null;
    }

    public CatalogEntry withVerification(BackupCheckResult backupCheckResult) {
        return with(backupCheckResult, drill, deletingSinceMillis);
    }

    public CatalogEntry withDrill(BackupCheckResult backupCheckResult) {
        return with(verification, backupCheckResult, deletingSinceMillis);
    }

    CatalogEntry deletingSince(long millis) {
        return with(verification, drill, millis);
    }

    private CatalogEntry with(BackupCheckResult verified, BackupCheckResult drilled, Long deleting) {
        return new CatalogEntry(
                id,
                archive,
                sizeBytes,
                sha256,
                keyId,
                parent,
                clusterId,
                epoch,
                snapshot,
                snapshotStampMillis,
                last,
                lastStampMillis,
                keyCount,
                stateHash,
                stateIndex,
                contentBytes,
                createdMillis,
                createdBy,
                verified,
                drilled,
                deleting);
    }
}
