package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Verifies a backup chain and finds the entry at which a restore must end.
 *
 * @param key required only for encrypted archives
 */
public record RestorePointSearch(Disk disk, Optional<BackupKey> key) {

    /**
     * Verifies the archives in order and in full, up to the archive that contains the target.
     *
     * @param archives a full backup, followed by any incremental backups
     * @throws TargetNotCoveredException if the archives do not cover the target
     * @throws BackupInvalidException if an archive is invalid or does not continue the previous one
     * @throws BackupKeyException if an archive is encrypted and the key is missing or wrong
     */
    public RestorePoint find(List<Path> archives, RestoreTarget target, BackupProgressListener progress)
            throws IOException {
        BackupVerifier verifier = new BackupVerifier(disk, key);
        long totalBytes = 0;
        for (Path archive : archives) {
            totalBytes += Files.size(archive);
        }
        List<VerifiedBackup> verified = new ArrayList<>();
        ArchiveChainValidator chain = null;
        TimeCoverage period = null;
        long readBytes = 0;
        for (Path archive : archives) {
            EntrySearch search = new EntrySearch(disk, target, chain == null ? 0 : chain.stampMillis());
            VerifiedBackup backup = verifier.verify(archive, progress.part(readBytes, totalBytes), search);
            if (chain == null) {
                chain = ArchiveChainValidator.begin(backup);
                period = TimeCoverage.of(backup.snapshot().orElseThrow().stampMillis(), backup.times());
                requireNotBefore(backup, period, target);
            } else {
                chain.add(backup);
                period = period.plus(backup.times());
            }
            if (target instanceof RestoreTarget.AtTime at && period.fault().isPresent()) {
                if (!period.contains(at.wanted())) {
                    throw new TargetNotCoveredException(
                            target, period.fault().get(), backup.follows().index());
                }
                break;
            }
            verified.add(backup);
            Optional<EntrySearch.Match> found = search.result(backup);
            if (found.isPresent()) {
                requireNotAhead(verified, archives, target);
                if (verified.size() > 1 && found.get().position().equals(backup.follows())) {
                    verified.remove(backup); // It was needed only to prove that no other entry precedes the target.
                }
                return new RestorePoint(
                        verified, found.get().position(), found.get().stampMillis());
            }
            readBytes += Files.size(archive);
        }
        RestorePoint end = RestorePoint.endOf(verified);
        if (target instanceof RestoreTarget.AtIndex index
                        && index.wanted() > end.last().index()
                || target instanceof RestoreTarget.AtTime time && !period.contains(time.wanted())) {
            throw new TargetNotCoveredException(target, "end", end.last().index(), period.toMillis());
        }
        requireNotAhead(verified, archives, target);
        return end;
    }

    private static void requireNotBefore(VerifiedBackup first, TimeCoverage period, RestoreTarget target)
            throws TargetNotCoveredException {
        long index = first.follows().index();
        if (target.isPassedBy(index, period.fromMillis())) {
            throw target instanceof RestoreTarget.AtTime && period.hasFutureSnapshot()
                    ? new TargetNotCoveredException(target, period.describeFutureSnapshot(), index)
                    : new TargetNotCoveredException(target, "start", index, period.fromMillis());
        }
    }

    /**
     * Checks the last verified archive against the current time and the later archives. An archive that was created
     * while the clock was still ahead is consistent in itself.
     */
    private void requireNotAhead(List<VerifiedBackup> verified, List<Path> archives, RestoreTarget target)
            throws IOException {
        if (!(target instanceof RestoreTarget.AtTime)) {
            return;
        }
        long existedMillis = System.currentTimeMillis();
        for (Path later : archives.subList(verified.size(), archives.size())) {
            existedMillis = Math.min(existedMillis, createdMillis(later).orElse(existedMillis));
        }
        VerifiedBackup last = verified.get(verified.size() - 1);
        if (TimeCoverage.isAhead(last.times().endMillis(), existedMillis)) {
            throw new TargetNotCoveredException(
                    target,
                    last.archive().getFileName() + " reaches "
                            + Instant.ofEpochMilli(last.times().endMillis()) + ", but already existed at "
                            + Instant.ofEpochMilli(existedMillis),
                    last.follows().index());
        }
    }

    private Optional<Long> createdMillis(Path archive) throws IOException {
        try {
            return new BackupVerifier(disk, key).manifestOf(archive).map(BackupManifest::createdMillis);
        } catch (BackupInvalidException | BackupKeyException notNeededForTheRestore) {
            return Optional.empty();
        }
    }

    /**
     * Searches one archive for the entry at which a restore must end. Reads the log only if the entry is in this
     * archive.
     */
    static final class EntrySearch implements ArchivedLogVisitor {
        /**
         * A matching log entry.
         *
         * @param stampMillis the highest timestamp up to this entry
         */
        record Match(LogPosition position, long stampMillis) {}

        private final Disk disk;
        private final RestoreTarget target;
        private final long stampBefore;
        private Match last;
        private boolean pastTarget;

        /**
         * Creates a search.
         *
         * @param stampBefore the leader's timestamp at the end of the parent backup; 0 for the first archive
         */
        EntrySearch(Disk disk, RestoreTarget target, long stampBefore) {
            this.disk = disk;
            this.target = target;
            this.stampBefore = stampBefore;
        }

        /** Returns the matching entry, or empty if the target is outside this archive and may be in the next. */
        Optional<Match> result(VerifiedBackup backup) {
            if (target instanceof RestoreTarget.AtIndex at) {
                Match start = start(backup);
                Match end = new Match(backup.last(), Math.max(start.stampMillis(), backup.lastStampMillis()));
                if (at.wanted() == start.position().index()) {
                    return Optional.of(start);
                }
                if (at.wanted() == end.position().index()) {
                    return Optional.of(end);
                }
            }
            return Optional.ofNullable(last);
        }

        private Match start(VerifiedBackup backup) {
            return new Match(
                    backup.follows(),
                    backup.snapshot().map(SnapshotManifest::stampMillis).orElse(stampBefore));
        }

        @Override
        public void log(VerifiedBackup backup, Path log) throws IOException {
            Match start = start(backup);
            if (target.isPassedBy(
                    backup.last().index(),
                    Objects.requireNonNullElse(backup.times().latestStampMillis(), 0L))) {
                last = start;
                new WalScanner(disk, log)
                        .upTo(backup.last().index())
                        .run((entry, file, offset, length) -> visit(entry));
            }
        }

        private void visit(WalEntry entry) {
            if (pastTarget || entry.index() <= last.position().index()) {
                return;
            }
            long stampMillis = Math.max(last.stampMillis(), entry.stampMillis());
            if (target.isPassedBy(entry.index(), entry.stampMillis())) {
                pastTarget = true;
            } else {
                last = new Match(new LogPosition(entry.term(), entry.index()), stampMillis);
            }
        }
    }
}
