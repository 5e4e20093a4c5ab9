package io.raftkv.backup;

import io.raftkv.backup.BackupVerifier.VerifiedBackup;
import io.raftkv.backup.RestoreTarget.PointOutOfReachException;
import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalScan;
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
     * @throws PointOutOfReachException if they do not hold the target
     * @throws BackupInvalidException if one must not be restored, or does not follow the one before
     * @throws BackupKeyException if one is encrypted and the key is missing or another one
     */
    public RestorePoint find(List<Path> archives, RestoreTarget target, BackupProgress progress) throws IOException {
        long totalBytes = 0;
        for (Path archive : archives) {
            totalBytes += Files.size(archive);
        }
        List<VerifiedBackup> verified = new ArrayList<>();
        ArchiveChain chain = null;
        long readBytes = 0;
        for (Path archive : archives) {
            EntrySearch search = new EntrySearch(disk, target, chain == null ? 0 : chain.stampMillis());
            VerifiedBackup backup = verifier.verify(archive, progress.part(readBytes, totalBytes), search);
            if (chain == null) {
                chain = ArchiveChain.begin(backup);
                requireNotBefore(backup, target);
            } else {
                chain.add(backup);
            }
            verified.add(backup);
            Optional<EntrySearch.Found> found = search.found(backup);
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
            throw new PointOutOfReachException(target, "end", end.last().index(), end.stampMillis());
        }
        return end;
    }

    private static void requireNotBefore(VerifiedBackup first, RestoreTarget target) throws PointOutOfReachException {
        long index = first.follows().index();
        long stampMillis = first.snapshot().orElseThrow().stampMillis();
        if (target.isPassedBy(index, stampMillis)) {
            throw new PointOutOfReachException(target, "start", index, stampMillis);
        }
    }

    /**
     * Looks in one archive for the entry at which a restore must end. Reads the log only if the entry is in this
     * archive.
     */
    static final class EntrySearch implements BackupVerifier.LogVisitor {
        /** @param stampMillis leader's time at that entry; entries without a stamp have that of the one before */
        record Found(LogPosition position, long stampMillis) {}

        private final Disk disk;
        private final RestoreTarget target;
        private final long stampBefore;
        private Found last;
        private boolean beyond;

        /** @param stampBefore leader's time at the end of the archive that this one continues; 0 for the first */
        EntrySearch(Disk disk, RestoreTarget target, long stampBefore) {
            this.disk = disk;
            this.target = target;
            this.stampBefore = stampBefore;
        }

        /** Empty if the target is outside, or after the end. Then the next archive may have it. */
        Optional<Found> found(VerifiedBackup backup) {
            if (target instanceof RestoreTarget.AtIndex at) {
                Found start = start(backup);
                Found end = new Found(backup.last(), Math.max(start.stampMillis(), backup.lastStampMillis()));
                if (at.wanted() == start.position().index()) {
                    return Optional.of(start);
                }
                if (at.wanted() == end.position().index()) {
                    return Optional.of(end);
                }
            }
            return Optional.ofNullable(last);
        }

        private Found start(VerifiedBackup backup) {
            return new Found(
                    backup.follows(),
                    backup.snapshot().map(SnapshotManifest::stampMillis).orElse(stampBefore));
        }

        @Override
        public void log(VerifiedBackup backup, Path log) throws IOException {
            Found start = start(backup);
            boolean inside = !target.isPassedBy(start.position().index(), start.stampMillis())
                    && target.isPassedBy(backup.last().index(), backup.lastStampMillis());
            if (inside) {
                last = start;
                new WalScan(disk, log).upTo(backup.last().index()).run((entry, file, offset, length) -> look(entry));
            }
        }

        private void look(WalEntry entry) {
            if (beyond || entry.index() <= last.position().index()) {
                return;
            }
            long stampMillis = Math.max(last.stampMillis(), entry.stampMillis());
            if (target.isPassedBy(entry.index(), stampMillis)) {
                beyond = true;
            } else {
                last = new Found(new LogPosition(entry.term(), entry.index()), stampMillis);
            }
        }
    }

    /** Compares verified archives: each one must continue exactly where the previous one ended. */
    static final class ArchiveChain {
        private VerifiedBackup end;
        private long stampMillis;

        private ArchiveChain(VerifiedBackup first) {
            this.end = first;
            this.stampMillis = first.lastStampMillis();
        }

        /** @throws BackupInvalidException if the archive has no snapshot */
        static ArchiveChain begin(VerifiedBackup first) throws BackupInvalidException {
            if (!first.standsAlone()) {
                throw new BackupInvalidException(
                        first.archive(),
                        "it is incremental and continues " + first.parent().orElse("another backup") + " after entry "
                                + first.follows().index() + "; specify that backup first");
            }
            return new ArchiveChain(first);
        }

        /** @throws BackupInvalidException if the archive does not follow the last one */
        void add(VerifiedBackup next) throws BackupInvalidException {
            if (next.standsAlone()) {
                throw refused(next, "it is a full backup and does not continue another one");
            }
            if (!next.clusterId().equals(end.clusterId())) {
                throw refused(
                        next, "it is from cluster " + next.clusterId() + ", the other one from " + end.clusterId());
            }
            if (next.epoch() != end.epoch()) {
                throw refused(next, "it is from epoch " + next.epoch() + ", the other one from " + end.epoch());
            }
            if (!next.follows().equals(end.last())) {
                throw refused(
                        next,
                        "it continues after " + text(next.follows()) + ", but the other one ends with "
                                + text(end.last()));
            }
            end = next;
            stampMillis = Math.max(stampMillis, next.lastStampMillis());
        }

        /** Leader's time at the end. */
        long stampMillis() {
            return stampMillis;
        }

        private BackupInvalidException refused(VerifiedBackup next, String reason) {
            return new BackupInvalidException(
                    next.archive(), "it does not continue " + end.archive().getFileName() + ": " + reason);
        }

        private static String text(LogPosition position) {
            return "entry " + position.index() + " of term " + position.term();
        }
    }
}
