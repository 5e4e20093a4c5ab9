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

/** Creates a data directory from archives, and only from verified data. */
public final class BackupExtractor {
    private final Disk disk;
    private final Optional<BackupKey> key;
    private final boolean forDirectStart;

    public BackupExtractor(Disk disk) {
        this(disk, Optional.empty());
    }

    /** @param key for encrypted archives; others are read without it */
    public BackupExtractor(Disk disk, Optional<BackupKey> key) {
        this(disk, key, false);
    }

    private BackupExtractor(Disk disk, Optional<BackupKey> key, boolean forDirectStart) {
        this.disk = disk;
        this.key = key;
        this.forDirectStart = forDirectStart;
    }

    /**
     * The same for a directory that an agent will start on directly. The snapshot then counts as the node's own, so the
     * start need not read every byte again; with large data, that takes longer than a service may. Do not copy these
     * files over those of another node: that node's own snapshots would look like restored ones.
     */
    public BackupExtractor forDirectStart() {
        return new BackupExtractor(disk, key, true);
    }

    /**
     * Verifies archives, finds the requested moment in them, and unpacks it. A single archive that is wanted completely
     * is read only once, and verified while it is unpacked; others are verified first.
     *
     * @return what was unpacked
     * @throws PointOutOfReachException if the archives do not hold the target
     * @throws BackupInvalidException if one must not be restored, or does not follow the one before
     * @see RestorePointSearch#find
     * @see #extract(RestorePoint, Path, Optional, BackupProgress)
     */
    public RestorePoint extract(
            List<Path> archives,
            RestoreTarget wanted,
            Path target,
            Optional<UUID> newClusterId,
            BackupProgress progress)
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
     * Unpacks all of one archive, and verifies it on the way. Also one that continues another, for somebody who only
     * wants to read its log: no agent can start on that.
     *
     * @throws BackupInvalidException if it is damaged, or plain {@code tar} made it
     */
    public VerifiedBackup extractVerbatim(Path archive, Path target, BackupProgress progress) throws IOException {
        Path path = archive.toAbsolutePath().normalize();
        long contentBytes = new BackupVerifier(disk, key)
                .manifestOf(path)
                .map(BackupManifest::sizeBytes)
                .orElse(0L);
        return unpackWhole(path, contentBytes, target, progress);
    }

    private VerifiedBackup unpackWhole(Path archive, long contentBytes, Path target, BackupProgress progress)
            throws IOException {
        return extractInto(target, contentBytes, () -> new VerifyingUnpacker(archive, target).run(progress));
    }

    /**
     * Writes {@code snapshots/…} and {@code *.wal} below {@code target}, forced together with their directories. There
     * is one log, and it ends with the requested entry. Every digest is computed again, because an archive may have
     * changed since it was verified. If this fails, what it wrote is deleted.
     *
     * @param target a directory that is empty or does not exist
     * @param newClusterId that the data gets, so that a cluster made of it can run next to the original one
     * @throws InsufficientSpaceException before anything was written
     * @throws BackupInvalidException if an archive is no longer what was verified
     */
    public void extract(RestorePoint point, Path target, Optional<UUID> newClusterId, BackupProgress progress)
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

    /** Verifies one of our own archives while unpacking it, so that its bytes are read only once. */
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
         * @return what is now in the target, forced to disk
         * @throws BackupInvalidException if a restore must not use it; then the content of the target is worthless
         */
        VerifiedBackup run(BackupProgress progress) throws IOException {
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
                NativeArchiveVerifier.requireManifestSize(archive, entry);
            }
            String sha256;
            try (OutputStream file = files.create(target.resolve(verifier.relativePath(entry)))) {
                sha256 = content.copyTo(file);
            }
            verifier.requireDigest(entry, sha256);
        }
    }
}
