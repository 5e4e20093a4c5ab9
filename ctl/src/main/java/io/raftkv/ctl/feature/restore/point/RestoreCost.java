package io.raftkv.ctl.feature.restore.point;

import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The disk space and the replay that a restore needs.
 *
 * @param archiveBytes the size of the archives as stored
 * @param contentBytes the maximum size of the restored data
 * @param stagingBytes the size of the largest archive's log, which is extracted once more before it is appended
 * @param logEntries the number of entries after the snapshot
 */
public record RestoreCost(long archiveBytes, long contentBytes, long stagingBytes, long logEntries) {
    public static RestoreCost of(RestorePoint point) throws IOException {
        long archiveBytes = 0;
        for (VerifiedBackup archive : point.archives()) {
            archiveBytes += Files.size(archive.archive());
        }
        return new RestoreCost(
                archiveBytes,
                point.sizeBytes(),
                point.isWholeArchive() ? 0 : point.largestLogBytes(),
                point.logEntries());
    }

    static RestoreCost of(BackupChain chain) {
        return new RestoreCost(
                chain.sizeBytes(),
                chain.archives().stream().mapToLong(CatalogEntry::contentBytes).sum(),
                chain.incrementals().stream()
                        .mapToLong(CatalogEntry::contentBytes)
                        .max()
                        .orElse(0),
                chain.logEntries());
    }

    static RestoreCost of(Path archive, BackupManifest manifest) throws IOException {
        return new RestoreCost(
                Files.size(archive),
                manifest.sizeBytes(),
                0,
                manifest.last().index() - manifest.follows().index());
    }

    /** Returns the peak disk usage of unpacking archives that are read in place. */
    public long unpackBytes() {
        return contentBytes + stagingBytes;
    }

    /** Returns the peak disk usage on the bootstrap node's host, which also receives the archives. */
    public long bootstrapBytes() {
        return archiveBytes + unpackBytes();
    }

    public String describe() {
        return "the restore unpacks " + HumanSize.format(contentBytes) + " and replays " + logEntries
                + (logEntries == 1 ? " log entry" : " log entries");
    }
}
