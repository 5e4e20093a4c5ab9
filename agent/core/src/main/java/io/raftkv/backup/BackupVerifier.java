package io.raftkv.backup;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Verifies every byte of an archive and reports what it would restore. Accepts archives from {@link BackupWriter}, and
 * plain {@code tar} archives of {@code snapshots/} (with or without {@code *.wal}) or of an entire data directory, with
 * any leading path. Only the log needs temporary disk space.
 *
 * @param key required only for encrypted archives
 */
public record BackupVerifier(Disk disk, Optional<BackupKey> key) {
    /** An archive without a manifest may expand to this size or to a multiple of its own size, whichever is larger. */
    private static final long PLAIN_BYTES = 8L << 30;

    private static final long PLAIN_RATIO_MAX = 100;

    public BackupVerifier(Disk disk) {
        this(disk, Optional.empty());
    }

    /** Returns the ID of an archive's encryption key, or empty if the archive is not encrypted. */
    public static Optional<String> keyIdOf(Path archive) throws IOException {
        return EncryptionHeader.of(archive).map(EncryptionHeader::keyIdText);
    }

    /**
     * Checks an archive from a location in which all archives must be encrypted.
     *
     * @throws BackupInvalidException if the archive is not encrypted
     */
    public static void requireEncrypted(Path archive) throws IOException {
        if (keyIdOf(archive).isEmpty()) {
            throw new BackupInvalidException(
                    archive,
                    "it is not encrypted, but all backups here are: it is corrupt, or was added from"
                            + " another source");
        }
    }

    /**
     * Reads an archive's manifest. Only the first file is read, so the rest may still be corrupt.
     *
     * @return empty for a plain {@code tar} archive
     * @throws BackupInvalidException if the start of the archive is corrupt
     * @throws BackupKeyException if the archive is encrypted and the key is missing or wrong
     */
    public Optional<BackupManifest> manifestOf(Path archive) throws IOException {
        List<BackupManifest> found = new ArrayList<>();
        new ArchiveReader(archive, key, BackupProgressListener.NONE)
                .readFirst((entry, content) -> NativeArchiveVerifier.begin(archive, entry, content)
                        .ifPresent(nativeArchive -> found.add(nativeArchive.manifest())));
        return found.stream().findFirst();
    }

    /**
     * Verifies an archive.
     *
     * @throws BackupInvalidException if the archive must not be restored; reports the first problem
     * @throws BackupKeyException if the archive is encrypted and the key is missing or wrong
     * @throws java.nio.file.NoSuchFileException if the archive does not exist
     */
    public VerifiedBackup verify(Path target, BackupProgressListener progress) throws IOException {
        return verify(target, progress, (backup, log) -> {});
    }

    VerifiedBackup verify(Path target, BackupProgressListener progress, ArchivedLogVisitor visitor) throws IOException {
        Path archive = target.toAbsolutePath().normalize();
        try (ArchiveScanCollector scanned = new ArchiveScanCollector(disk, archive)) {
            VerifyingVisitor verifyingVisitor = new VerifyingVisitor(archive, scanned);
            new ArchiveReader(archive, key, progress).read(verifyingVisitor);
            VerifiedBackup backup = verifyingVisitor.nativeArchive.isPresent()
                    ? finishVerification(verifyingVisitor.nativeArchive.get(), scanned)
                    : new PlainTarVerifier(disk, archive, scanned).finish();
            Optional<String> segments = backup.segmentsInArchive();
            if (segments.isPresent()) {
                visitor.log(backup, scanned.segmentsOf(segments.get()));
            }
            return backup;
        }
    }

    private VerifiedBackup finishVerification(NativeArchiveVerifier nativeArchive, ArchiveScanCollector scanned)
            throws IOException {
        return nativeArchive.finish(
                disk,
                scanned.manifests().get(nativeArchive.root() + nativeArchive.snapshotManifest()),
                scanned.segmentsOf(nativeArchive.root()));
    }

    /** Verifies the files in one pass. The first file determines whether the archive is native or plain tar. */
    private static final class VerifyingVisitor implements ArchiveVisitor {
        private final Path archive;
        private final ArchiveScanCollector scanned;
        private final long plainBytesMax;
        private Optional<NativeArchiveVerifier> nativeArchive = Optional.empty();
        private boolean started;
        private long bytes;

        VerifyingVisitor(Path archive, ArchiveScanCollector scanned) throws IOException {
            this.archive = archive;
            this.scanned = scanned;
            this.plainBytesMax = Math.max(PLAIN_BYTES, Files.size(archive) * PLAIN_RATIO_MAX);
        }

        @Override
        public void file(TarEntry entry, ArchiveEntryContent content) throws IOException {
            if (!started) {
                started = true;
                nativeArchive = NativeArchiveVerifier.begin(archive, entry, content);
                if (nativeArchive.isPresent()) {
                    return;
                }
            }
            if (nativeArchive.isPresent()) {
                nativeArchive.get().requireExpected(entry);
                nativeArchive
                        .get()
                        .requireDigest(entry, scanned.scan(entry, content).sha256());
                return;
            }
            if (entry.sizeBytes() > plainBytesMax - bytes) {
                throw new BackupInvalidException(archive, "it unpacks to more than " + plainBytesMax + " bytes");
            }
            bytes += entry.sizeBytes();
            scanned.scan(entry, content);
        }

        @Override
        public boolean link(String path, String target) throws IOException {
            if (nativeArchive.isEmpty()) {
                scanned.link(path, target);
            }
            return nativeArchive.isEmpty();
        }
    }
}
