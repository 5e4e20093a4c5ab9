package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.backup.ArchiveTimes;
import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.command.Lineage;
import io.raftkv.command.LogPosition;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.util.Check;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * The catalog's metadata for one archive, sufficient to select a backup without opening any archive.
 *
 * @param archive the file name
 * @param sizeBytes the file size
 * @param sha256 the digest of the file as stored
 * @param keyId the encryption key's ID, or {@code null} if unencrypted
 * @param parent the parent backup's ID, or {@code null} for a full backup
 * @param snapshot the position that precedes the archived log: the snapshot's, or the last entry of {@code parent}
 * @param snapshotStampMillis the leader's time at the snapshot; {@code null} without a snapshot and in entries from
 *     older versions
 * @param keyCount the number of keys at {@code stateIndex}, to which {@code stateHash} also refers
 * @param stateIndex the index of {@code last}, or of the snapshot if the archive records only that state; {@code null}
 *     in entries from older versions
 * @param contentBytes the number of bytes that a restore writes
 * @param createdMillis the start time as in the ID, by the clock that determines the backup's age rather than the
 *     node's clock
 * @param verification the last verification, or {@code null} if never verified
 * @param drill the last test restore, or {@code null} if there was none
 * @param deletingSinceMillis the time at which deletion began, after which the entry no longer counts as a backup;
 *     otherwise {@code null}
 * @param mergeLevel the {@link MergePolicy} level of an incremental or extra full backup from continuous backup; otherwise
 *     {@code null}
 * @param fullReason why the previous chain could not be continued up to this full backup; otherwise {@code null}
 * @param lineage the log's lineage at {@code last}; {@code null} if an older version wrote the archive or the entry
 * @param times the archive's clock readings; {@code null} if an older version wrote the entry
 * @param extraAfter for an {@linkplain ExtraFullBackupPolicy extra full backup}, the ID of the last regular full backup;
 *     otherwise {@code null}
 * @param finalBefore for the final backup of the data that a restore replaced, that operation's ID; otherwise {@code null}
 * @param purposeUnknown true if the entry was rebuilt from the archive alone; otherwise {@code null}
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
        Long deletingSinceMillis,
        Integer mergeLevel,
        String fullReason,
        Lineage lineage,
        ArchiveTimes times,
        String extraAfter,
        String finalBefore,
        Boolean purposeUnknown) {

    /** Pruning keeps a final backup for this long, regardless of the retention rules. */
    public static final Duration FINAL_BACKUP_RETENTION = Duration.ofDays(7);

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
        Check.argument(extraAfter == null || BackupId.isId(extraAfter), "'%s' is not a backup ID", extraAfter);
        Check.argument(snapshot != null && last != null, "the log position is missing");
    }

    /** The creator recorded for an archive without a manifest. */
    private static final String PLAIN_TAR = "plain tar";

    /**
     * Orders backups by their position in the log, because the clocks of the nodes that they come from may disagree.
     */
    static final Comparator<CatalogEntry> BY_LOG_POSITION = Comparator.comparingLong(CatalogEntry::epoch)
            .thenComparing(CatalogEntry::last)
            .thenComparingLong(CatalogEntry::createdMillis)
            .thenComparing(CatalogEntry::backupId);

    public static final Comparator<CatalogEntry> BY_CREATION_TIME =
            Comparator.comparingLong(CatalogEntry::createdMillis).thenComparing(CatalogEntry::backupId);

    /**
     * Returns the newest backup for a summary: the end of the branch that was backed up last. That branch need not be
     * the current one, so restores and checks must use a {@link BackupHistory}.
     */
    public static Optional<CatalogEntry> newest(List<CatalogEntry> entries) {
        return BackupBranch.split(entries).stream().map(BackupBranch::tip).max(BY_CREATION_TIME);
    }

    /** Creates the entry for an archive that has just been verified. */
    public static CatalogEntry of(BackupId id, StoredArchive stored, VerifiedBackup read, long verifiedMillis) {
        ArchivedStateSummary state = read.knownState();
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
                null,
                null,
                null,
                read.manifest().map(BackupManifest::lineage).orElse(null),
                read.times().existingAt(verifiedMillis),
                null,
                null,
                null);
    }

    public BackupId backupId() {
        return new BackupId(id);
    }

    /** Returns the point at which the backup ends. */
    public HistoryPoint end() {
        return new HistoryPoint(
                clusterId,
                epoch,
                last,
                lastStampMillis,
                effectiveStateIndex() == last.index() ? stateHash : null,
                lineage);
    }

    /** Returns the starting point for an incremental backup based on this backup. */
    public BackupStart.Continuation continuation() {
        return new BackupStart.Continuation(id, UUID.fromString(clusterId), epoch, last, lastStampMillis);
    }

    /** Returns the archive's clock readings, as far as the entry records them. */
    ArchiveTimes effectiveTimes() {
        return times == null ? ArchiveTimes.endingAt(lastStampMillis) : times;
    }

    /** Returns the log index to which {@link #keyCount} and {@link #stateHash} refer. */
    public long effectiveStateIndex() {
        return stateIndex == null ? snapshot.index() : stateIndex;
    }

    /**
     * Returns whether the archive is a plain tar, which may have problems that only reading it reveals, such as an
     * unusable log.
     */
    boolean isPlainTar() {
        return PLAIN_TAR.equals(createdBy);
    }

    /** Returns whether the backup is a copy of a member's log, whose last entries may never have been committed. */
    public boolean hasUnconfirmedTail() {
        return BackupManifest.CREATED_OFFLINE.equals(createdBy) || (isPlainTar() && !last.equals(snapshot));
    }

    /**
     * Returns whether a log that has reached the point differs from this backup only in the unconfirmed tail. Raft
     * overwrites neither a snapshot, nor entries with others of the same term. Points omit the entries without commands.
     */
    public boolean isOverwrittenAt(HistoryPoint point) {
        if (!hasUnconfirmedTail() || point.position().index() == 0 || end().leadsTo(point)) {
            return false;
        }
        // If the node had no snapshot, the backup has built one from the whole log.
        long committed = last.equals(snapshot) ? 0 : snapshot.index();
        return point.epoch() == epoch
                && point.clusterId().equals(clusterId)
                && point.position().index() >= committed
                && !point.lineage().contradicts(end().lineage().upTo(committed))
                && (point.leadsTo(end())
                        ? point.stampMillis() < lastStampMillis
                        : point.position().term() != last.term());
    }

    /** Returns whether both entries describe the same backup, which may have been re-encrypted. */
    public boolean describesSameBackup(CatalogEntry other) {
        return sha256.equals(other.sha256)
                || ((keyId != null || other.keyId != null)
                        && id.equals(other.id)
                        && clusterId.equals(other.clusterId)
                        && epoch == other.epoch
                        && last.equals(other.last)
                        && snapshot.equals(other.snapshot)
                        && Objects.equals(parent, other.parent));
    }

    /** Formats the facts that distinguish this backup from those of other branches. */
    public String describe() {
        return id + " (epoch " + epoch + ", index " + last.index() + ", " + keyCount
                + (keyCount == 1 ? " key" : " keys") + ")";
    }

    public Optional<String> parentId() {
        return Optional.ofNullable(parent);
    }

    /** Returns whether verification passed and the last drill, if any, did not fail. */
    public boolean isVerified() {
        boolean restorable = drill == null || drill.good();
        return restorable && verification != null && verification.good();
    }

    /** Returns whether the last drill failed. */
    boolean failedToRestore() {
        return drill != null && !drill.good();
    }

    /** Returns the reason why the backup may not restore correctly. Empty if no check failed, including if none ran. */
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

    /** Returns whether replaying the chain up to this archive gave the wrong state. */
    public boolean failedReplay() {
        return verification != null && !verification.good() && verification.proof() == VerificationLevel.RESTORED;
    }

    /** Keeps a failed replay, which no check of the archive alone can disprove. */
    public CatalogEntry withVerification(BackupCheckResult backupCheckResult) {
        return failedReplay() ? this : with(backupCheckResult, drill, deletingSinceMillis, mergeLevel, fullReason);
    }

    public CatalogEntry withDrill(BackupCheckResult backupCheckResult) {
        return with(verification, backupCheckResult, deletingSinceMillis, mergeLevel, fullReason);
    }

    public CatalogEntry deletingSince(long millis) {
        return with(verification, drill, millis, mergeLevel, fullReason);
    }

    public CatalogEntry withMergeLevel(int level) {
        return with(verification, drill, deletingSinceMillis, level, fullReason);
    }

    public CatalogEntry withFullReason(String reason) {
        return with(verification, drill, deletingSinceMillis, mergeLevel, reason);
    }

    /** Marks an extra full backup. The merge level keeps every version from counting it toward {@code --keep-last}. */
    public CatalogEntry asExtraAfter(BackupId regular) {
        return with(
                verification,
                drill,
                deletingSinceMillis,
                MergePolicy.FINAL_LEVEL,
                fullReason,
                regular.value(),
                null,
                null);
    }

    public CatalogEntry asFinalBefore(String operation) {
        return with(verification, drill, deletingSinceMillis, mergeLevel, fullReason, null, operation, null);
    }

    /** Copies the fields that state why the original was created, which its archive does not record. */
    public CatalogEntry withPurposeOf(CatalogEntry original) {
        return with(
                verification,
                drill,
                deletingSinceMillis,
                original.mergeLevel,
                original.fullReason,
                original.extraAfter,
                original.finalBefore,
                original.purposeUnknown);
    }

    /**
     * Completes an entry that was created from its archive alone.
     *
     * @param recorded the backup's earlier entry, if any copy of it has survived
     */
    public CatalogEntry rebuiltWith(Optional<CatalogEntry> recorded) {
        return recorded.filter(this::describesSameBackup)
                .map(old -> withPurposeOf(old)
                        .withDrill(old.drill)
                        .withVerification(old.failedReplay() ? old.verification : verification))
                .orElseGet(() -> with(verification, null, null, null, null, null, null, true));
    }

    /** Returns whether this may be a final backup, an archive of continuous backup, or a backup whose drill has failed. */
    public boolean hasUnknownPurpose() {
        return Boolean.TRUE.equals(purposeUnknown);
    }

    /** Returns whether this is a final backup. It holds data that an operator chose to replace, so it is never "latest". */
    public boolean undoesRestore() {
        return finalBefore != null;
    }

    /** Returns the time until which pruning keeps a final backup, or empty for any other backup. */
    public Optional<Instant> keptUntil() {
        return Optional.ofNullable(finalBefore)
                .map(operation -> Instant.ofEpochMilli(createdMillis).plus(FINAL_BACKUP_RETENTION));
    }

    /** Returns whether both backups are from the same log, so that their indexes are comparable. */
    public boolean sharesLogWith(CatalogEntry other) {
        return end().sharesLogWith(other.end());
    }

    private CatalogEntry with(
            BackupCheckResult verified, BackupCheckResult drilled, Long deleting, Integer level, String reason) {
        return with(verified, drilled, deleting, level, reason, extraAfter, finalBefore, purposeUnknown);
    }

    private CatalogEntry with(
            BackupCheckResult verified,
            BackupCheckResult drilled,
            Long deleting,
            Integer level,
            String reason,
            String regularFullBackup,
            String restore,
            Boolean unknown) {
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
                deleting,
                level,
                reason,
                lineage,
                times,
                regularFullBackup,
                restore,
                unknown);
    }
}
