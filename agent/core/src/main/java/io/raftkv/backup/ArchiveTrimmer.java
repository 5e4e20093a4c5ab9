package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Connects a full backup to an incremental backup of another chain whose log overlaps it. The result is an ordinary
 * incremental backup without the overlap, so it is verified like any other, and agents of every version can unpack it.
 *
 * @param key required only for encrypted archives; the result is then encrypted too
 */
public record ArchiveTrimmer(Disk disk, Optional<BackupKey> key) {
    /**
     * Returns the chain with its first incremental backup trimmed, or unchanged if there is no overlap.
     *
     * @param directory an empty private directory for the trimmed archive
     * @throws BackupInvalidException if the incremental backup's log does not contain the full backup's last entry
     */
    public List<Path> connect(List<Path> archives, Path directory) throws IOException {
        if (archives.size() < 2) {
            return archives;
        }
        BackupVerifier verifier = new BackupVerifier(disk, key);
        Optional<BackupManifest> full = verifier.manifestOf(archives.get(0));
        Optional<BackupManifest> next = verifier.manifestOf(archives.get(1));
        if (full.isEmpty()
                || next.isEmpty()
                || next.get().follows().index() >= full.get().last().index()) {
            return archives;
        }
        Path trimmed = directory.resolve(archives.get(1).getFileName());
        verifier.verify(archives.get(1), BackupProgressListener.NONE, (backup, log) -> {
            if (!containsEnd(log, full.get())) {
                throw new BackupInvalidException(
                        backup.archive(),
                        "its log does not contain the last entry of "
                                + archives.get(0).getFileName());
            }
            write(full.get(), backup, log, trimmed);
        });
        List<Path> connected = new ArrayList<>(archives);
        connected.set(1, trimmed);
        return connected;
    }

    /** Compares the timestamp too, because a reverted virtual machine writes other entries with the same term and index. */
    private boolean containsEnd(Path log, BackupManifest full) throws IOException {
        WalReport overlap = new WalScanner(disk, log).upTo(full.last().index()).run();
        return new LogPosition(overlap.lastTerm(), overlap.lastIndex()).equals(full.last())
                && overlap.lastStampMillis() == full.lastStampMillis();
    }

    private void write(BackupManifest full, VerifiedBackup incremental, Path log, Path target) throws IOException {
        BackupManifest original = incremental.manifest().orElseThrow();
        BackupSource source = new BackupSource(
                new BackupStart.Continuation(
                        original.parent(), full.clusterId(), full.epoch(), full.last(), original.lastStampMillis()),
                log,
                incremental.knownState(),
                original.createdBy(),
                original.lineage(),
                full.lastStampMillis(),
                original.currentAtMillis());
        new BackupWriter(disk, Clock.systemUTC(), key)
                .writeFile(
                        PreparedBackup.of(disk, source, Instant.ofEpochMilli(original.createdMillis())),
                        target,
                        BackupProgressListener.NONE);
    }
}
