package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Verifies archives that continue each other, and finds the entry at which a restore must end. */
public final class RestorePointSearch {
    private final Disk disk;
    private final BackupVerifier verifier;

    /** @param key for encrypted archives; others are read without it */
    public RestorePointSearch(Disk disk, Optional<BackupKey> key) {
        this.disk = disk;
        this.verifier = new BackupVerifier(disk, key);
    }

    /**
     * Reads the archives in order, every byte of each, up to the one that contains the target.
     *
     * @param archives one with a snapshot, then those that continue it; at least one
     * @throws TargetNotCoveredException if they do not hold the target
     * @throws BackupInvalidException if one must not be restored, or does not follow the one before
     * @throws BackupKeyException if one is encrypted and the key is missing or another one
     */
    public RestorePoint find(List<Path> archives, RestoreTarget target, BackupProgress progress) throws IOException {
        long totalBytes = 0;
        for (Path archive : archives) {
            totalBytes += Files.size(archive);
        }
        List<VerifiedBackup> verified = new ArrayList<>();
        ArchiveChainValidator chain = null;
        long readBytes = 0;
        for (Path archive : archives) {
            EntrySearch search = new EntrySearch(disk, target, chain == null ? 0 : chain.stampMillis());
            VerifiedBackup backup = verifier.verify(archive, progress.part(readBytes, totalBytes), search);
            if (chain == null) {
                chain = ArchiveChainValidator.begin(backup);
                requireNotBefore(backup, target);
            } else {
                chain.add(backup);
            }
            verified.add(backup);
            Optional<EntrySearch.Match> found = search.result(backup);
            if (found.isPresent()) {
                if (verified.size() > 1 && found.get().position().equals(backup.follows())) {
                    verified.remove(backup); // it only showed that nothing comes between
                }
                return new RestorePoint(
                        verified, found.get().position(), found.get().stampMillis());
            }
            readBytes += Files.size(archive);
        }
        RestorePoint end = RestorePoint.endOf(verified);
        if (!target.isReachedBy(end.last().index(), end.stampMillis())) {
            throw new TargetNotCoveredException(target, "end", end.last().index(), end.stampMillis());
        }
        return end;
    }

    private static void requireNotBefore(VerifiedBackup first, RestoreTarget target) throws TargetNotCoveredException {
        long index = first.follows().index();
        long stampMillis = first.snapshot().orElseThrow().stampMillis();
        if (target.isPassedBy(index, stampMillis)) {
            throw new TargetNotCoveredException(target, "start", index, stampMillis);
        }
    }

    /**
     * Looks in one archive for the entry at which a restore must end. Reads the log only if the entry is in this
     * archive.
     */
    static final class EntrySearch implements ArchivedLogVisitor {
        /** @param stampMillis leader's time at that entry; entries without a stamp have that of the one before */
        record Match(LogPosition position, long stampMillis) {}

        private final Disk disk;
        private final RestoreTarget target;
        private final long stampBefore;
        private Match last;
        private boolean pastTarget;

        /** @param stampBefore leader's time at the end of the archive that this one continues; 0 for the first */
        EntrySearch(Disk disk, RestoreTarget target, long stampBefore) {
            this.disk = disk;
            this.target = target;
            this.stampBefore = stampBefore;
        }

        /** Empty if the target is outside, or after the end. Then the next archive may have it. */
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
            boolean inside = !target.isPassedBy(start.position().index(), start.stampMillis())
                    && target.isPassedBy(backup.last().index(), backup.lastStampMillis());
            if (inside) {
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
            if (target.isPassedBy(entry.index(), stampMillis)) {
                pastTarget = true;
            } else {
                last = new Match(new LogPosition(entry.term(), entry.index()), stampMillis);
            }
        }
    }
}
