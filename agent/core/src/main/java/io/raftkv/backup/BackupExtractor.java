package io.raftkv.backup;

import io.raftkv.disk.Disk;
import io.raftkv.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Creates a data directory from backup archives, using only verified data. */
public final class BackupExtractor {
    private final Disk disk;
    private final Optional<BackupKey> key;
    private final boolean forDirectStart;

    /**
     * Creates an extractor.
     *
     * @param key required only for encrypted archives
     */
    public BackupExtractor(Disk disk, Optional<BackupKey> key) {
        this(disk, key, false);
    }

    private BackupExtractor(Disk disk, Optional<BackupKey> key, boolean forDirectStart) {
        this.disk = disk;
        this.key = key;
        this.forDirectStart = forDirectStart;
    }

    /**
     * Returns an extractor for a directory that an agent will start on directly. The snapshot is marked as the node's
     * own, so startup skips rereading it, which could exceed the service's start timeout. Do not copy the result over
     * another node's files: that node's own snapshots would then appear to be restored.
     */
    public BackupExtractor forDirectStart() {
        return new BackupExtractor(disk, key, true);
    }

    /**
     * Verifies the archives, locates the restore target in them and extracts it. A single archive that is restored in
     * full is verified and extracted in one pass; otherwise verification comes first.
     *
     * @return the restore point that was extracted
     * @throws TargetNotCoveredException if the archives do not cover the target
     * @throws BackupInvalidException if an archive is invalid or does not continue the previous archive
     * @see RestorePointSearch#find
     * @see #extract(RestorePoint, Path, Optional, BackupProgressListener)
     */
    public RestorePoint extract(
            List<Path> archives,
            RestoreTarget wanted,
            Path target,
            Optional<UUID> newClusterId,
            BackupProgressListener progress)
            throws IOException {
        if (archives.size() == 1 && newClusterId.isEmpty()) {
            Path archive = archives.get(0).toAbsolutePath().normalize();
            Optional<BackupManifest> whole = new BackupVerifier(disk, key)
                    .manifestOf(archive)
                    .filter(manifest -> manifest.coversExactly(wanted));
            if (whole.isPresent()) {
                return RestorePoint.endOf(unpackWhole(archive, whole.get().sizeBytes(), target, progress));
            }
        }
        RestorePoint point = new RestorePointSearch(disk, key).find(archives, wanted, progress);
        extract(point, target, newClusterId, progress);
        return point;
    }

    /**
     * Verifies and extracts an entire archive. An incremental backup is accepted so that its log can be read, although
     * no agent can start on the result.
     *
     * @throws BackupInvalidException if the archive is corrupt or was created with plain {@code tar}
     */
    public VerifiedBackup extractVerbatim(Path archive, Path target, BackupProgressListener progress)
            throws IOException {
        Path path = archive.toAbsolutePath().normalize();
        long contentBytes = new BackupVerifier(disk, key)
                .manifestOf(path)
                .map(BackupManifest::sizeBytes)
                .orElse(0L);
        return unpackWhole(path, contentBytes, target, progress);
    }

    private VerifiedBackup unpackWhole(Path archive, long contentBytes, Path target, BackupProgressListener progress)
            throws IOException {
        return extractInto(target, contentBytes, () -> new VerifyingUnpacker(archive, target).run(progress));
    }

    /**
     * Writes {@code snapshots/…} and {@code *.wal} under {@code target}, and fsyncs the files and directories. The
     * result has a single log that ends at the requested entry. Digests are recomputed, because an archive may have
     * changed since verification. On failure, the written files are deleted.
     *
     * @param target a directory that is empty or does not exist
     * @param newClusterId a cluster ID to assign, so that the restored cluster can run alongside the original
     * @throws InsufficientSpaceException before anything is written
     * @throws BackupInvalidException if an archive has changed since verification
     */
    public void extract(RestorePoint point, Path target, Optional<UUID> newClusterId, BackupProgressListener progress)
            throws IOException {
        boolean verbatim = point.isWholeArchive() && newClusterId.isEmpty();
        ChainExtractor joined = new ChainExtractor(disk, key, point, target, newClusterId.orElse(point.clusterId()));
        extractInto(target, verbatim ? point.sizeBytes() : joined.neededBytes(), () -> {
            if (verbatim) {
                new ArchiveUnpacker(
                                disk, key, point.archives().get(0), file -> Optional.of(target.resolve(file.path())))
                        .run(progress);
                disk.syncDirectory(target);
            } else {
                joined.run(progress);
            }
            return point;
        });
    }

    private interface Extraction<T> {
        T run() throws IOException;
    }

    private <T> T extractInto(Path target, long contentBytes, Extraction<T> extraction) throws IOException {
        if (!disk.list(target).isEmpty()) {
            throw new DirectoryNotEmptyException(target.toString());
        }
        disk.createDirectories(target);
        InsufficientSpaceException.requireSpace(disk, target, contentBytes);
        try {
            T result = extraction.run();
            if (forDirectStart) {
                new SnapshotStore(disk, target).markAllPublished();
            }
            return result;
        } catch (IOException | RuntimeException e) {
            clear(target);
            throw e;
        }
    }

    private void clear(Path target) throws IOException {
        for (Path leftover : disk.list(target)) {
            if (disk.isDirectory(leftover)) {
                disk.deleteTree(leftover);
            } else {
                disk.delete(leftover);
            }
        }
    }

    /** Verifies and extracts a native RaftKV archive in a single pass. */
    private final class VerifyingUnpacker {
        private final Path archive;
        private final Path target;
        private final FileTreeWriter files;
        private NativeArchiveVerifier verifier;

        VerifyingUnpacker(Path archive, Path target) {
            this.archive = archive;
            this.target = target;
            this.files = new FileTreeWriter(disk);
        }

        /**
         * Extracts the archive and syncs the result to disk.
         *
         * @return the extracted backup
         * @throws BackupInvalidException if the archive is invalid, in which case the target's contents must be
         *     discarded
         */
        VerifiedBackup run(BackupProgressListener progress) throws IOException {
            try {
                new ArchiveReader(archive, key, progress).read(this::file);
            } finally {
                files.await();
            }
            if (verifier == null) {
                throw new BackupInvalidException(archive, "it is empty");
            }
            Path snapshotManifest = target.resolve(verifier.snapshotManifest());
            byte[] json = disk.exists(snapshotManifest) ? Files.readAllBytes(snapshotManifest) : null;
            VerifiedBackup backup = verifier.finish(disk, json, target);
            files.finish();
            disk.syncDirectory(target);
            return backup;
        }

        private void file(TarEntry entry, ArchiveEntryContent content) throws IOException {
            if (verifier == null) {
                verifier = NativeArchiveVerifier.begin(archive, entry, content)
                        .orElseThrow(() -> new BackupInvalidException(archive, "it does not start with its manifest"));
                return;
            }
            verifier.requireExpected(entry);
            if (verifier.relativePath(entry).equals(verifier.snapshotManifest())) {
                ArchiveScanCollector.requireManifestSize(archive, entry);
            }
            String sha256;
            try (OutputStream file = files.create(target.resolve(verifier.relativePath(entry)))) {
                sha256 = content.copyTo(file);
            }
            verifier.requireDigest(entry, sha256);
        }
    }
}
