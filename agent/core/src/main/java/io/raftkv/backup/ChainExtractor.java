package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.wal.ExportedLog;
import io.raftkv.wal.FileSegmentSink;
import io.raftkv.wal.WalConcatenator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Builds a data directory from part of an archive, from a backup chain, or with a new cluster ID. The log is rewritten
 * as a single log that ends at the restore point. Each archive's segments are staged next to it, one archive at a time.
 */
record ChainExtractor(Disk disk, Optional<BackupKey> key, RestorePoint point, Path target, UUID clusterId) {
    private static final long SEGMENT_BYTES = 64L << 20;
    /** A name that an agent cannot mistake for data if this process is killed. */
    private static final String STAGING_DIRECTORY = ".log-parts";

    /** Returns the peak disk usage. */
    long neededBytes() {
        return point.sizeBytes() + point.largestLogBytes();
    }

    void run(BackupProgressListener progress) throws IOException {
        SnapshotManifest snapshot = point.snapshot();
        Path staging = target.resolve(STAGING_DIRECTORY);
        long totalBytes = 0;
        for (VerifiedBackup archive : point.archives()) {
            totalBytes += Files.size(archive.archive());
        }
        try (FileSegmentSink files = new FileSegmentSink(disk, target)) {
            WalConcatenator log =
                    new WalConcatenator(clusterId, snapshot.index(), snapshot.term(), SEGMENT_BYTES, files);
            long readBytes = 0;
            for (VerifiedBackup archive : point.archives()) {
                long upTo = Math.min(point.last().index(), archive.last().index());
                disk.createDirectories(staging);
                new ArchiveUnpacker(disk, key, archive, file -> destination(file, staging))
                        .run(progress.part(readBytes, totalBytes));
                readBytes += Files.size(archive.archive());
                log.append(disk, staging, archive.clusterId(), upTo);
                disk.deleteTree(staging);
            }
            requireEnd(log.finish());
        }
        if (hasNewClusterId()) {
            writeManifest(snapshot.withCluster(clusterId, snapshot.epoch(), List.of()));
        }
        disk.syncDirectory(target);
    }

    private boolean hasNewClusterId() {
        return !clusterId.equals(point.clusterId());
    }

    private Optional<Path> destination(BackupFileEntry file, Path staging) {
        if (file.isSegment()) {
            boolean wanted = point.logEntries() > 0;
            return Optional.of(staging.resolve(file.path())).filter(path -> wanted);
        }
        boolean rewritten = hasNewClusterId() && file.path().endsWith("/" + SnapshotManifest.FILE_NAME);
        return Optional.of(target.resolve(file.path())).filter(path -> !rewritten);
    }

    private void requireEnd(ExportedLog log) throws BackupInvalidException {
        LogPosition end = new LogPosition(log.lastTerm(), log.lastIndex());
        if (!end.equals(point.last())) {
            throw new BackupInvalidException(
                    point.archives().get(point.archives().size() - 1).archive(),
                    "its log ends with " + end + " instead of " + point.last() + ": it changed after it was verified");
        }
    }

    /**
     * Writes the snapshot's manifest. It must list no members, or the bootstrap node would ask the original cluster's
     * members whether it still belongs to their cluster.
     */
    private void writeManifest(SnapshotManifest manifest) throws IOException {
        Path directory = target.resolve("snapshots/snapshot-" + manifest.index());
        SnapshotManifestCodec.write(disk, directory, SnapshotManifestCodec.encode(manifest));
        disk.syncDirectory(directory);
    }
}
