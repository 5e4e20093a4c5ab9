package io.raftkv.backup;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads every byte of an archive, and says what a restore would bring back. Accepts archives made by {@link
 * BackupWriter}, and archives that plain {@code tar} made of {@code snapshots/} (with or without {@code *.wal}) or of a
 * whole data directory, with any leading path. Needs temporary space only for the log.
 */
public final class BackupVerifier {
    /** An archive that does not state its size may unpack to this much, or to a multiple of its own size. */
    private static final long PLAIN_BYTES = 8L << 30;

    private static final long PLAIN_RATIO_MAX = 100;

    private final Disk disk;
    private final Optional<BackupKey> key;

    public BackupVerifier(Disk disk) {
        this(disk, Optional.empty());
    }

    /** @param key for encrypted archives; others are read without it */
    public BackupVerifier(Disk disk, Optional<BackupKey> key) {
        this.disk = disk;
        this.key = key;
    }

    /** The id of the key that an archive is encrypted with; empty for one that is not encrypted. */
    public static Optional<String> keyIdOf(Path archive) throws IOException {
        return EncryptionHeader.of(archive).map(EncryptionHeader::keyIdText);
    }

    /** @throws BackupInvalidException if an archive is not encrypted, where all others are */
    public static void requireEncrypted(Path archive) throws IOException {
        if (keyIdOf(archive).isEmpty()) {
            throw new BackupInvalidException(
                    archive,
                    "it is not encrypted, but all backups here are: it is corrupt, or was added from"
                            + " another source");
        }
    }

    /**
     * What an archive says about itself. Reads only its first file, so the rest may still be damaged.
     *
     * @return empty for one that plain {@code tar} made
     * @throws BackupInvalidException if it is damaged there
     * @throws BackupKeyException if it is encrypted and the key is missing or another one
     */
    public Optional<BackupManifest> manifestOf(Path archive) throws IOException {
        List<BackupManifest> found = new ArrayList<>();
        new ArchiveReader(archive, key, BackupProgress.NONE)
                .readFirst((entry, content) -> NativeArchiveVerifier.begin(archive, entry, content)
                        .ifPresent(nativeArchive -> found.add(nativeArchive.manifest())));
        return found.stream().findFirst();
    }

    /**
     * @throws BackupInvalidException if a restore must not use it, naming the first thing that is wrong
     * @throws BackupKeyException if it is encrypted and the key is missing or another one
     * @throws java.nio.file.NoSuchFileException if there is no such archive
     */
    public VerifiedBackup verify(Path target, BackupProgress progress) throws IOException {
        return verify(target, progress, (backup, log) -> {});
    }

    VerifiedBackup verify(Path target, BackupProgress progress, ArchivedLogVisitor visitor) throws IOException {
        Path archive = target.toAbsolutePath().normalize();
        try (ArchiveScan scanned = new ArchiveScan(disk, archive)) {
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

    private VerifiedBackup finishVerification(NativeArchiveVerifier nativeArchive, ArchiveScan scanned)
            throws IOException {
        return nativeArchive.finish(
                disk,
                scanned.manifests().get(nativeArchive.root() + nativeArchive.snapshotManifest()),
                scanned.segmentsOf(nativeArchive.root()));
    }

    /** The first file decides which kind of archive it is. */
    private static final class VerifyingVisitor implements ArchiveVisitor {
        private final Path archive;
        private final ArchiveScan scanned;
        private final long plainBytesMax;
        private Optional<NativeArchiveVerifier> nativeArchive = Optional.empty();
        private boolean started;
        private long bytes;

        VerifyingVisitor(Path archive, ArchiveScan scanned) throws IOException {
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
            bytes += Math.min(entry.sizeBytes(), plainBytesMax);
            if (bytes > plainBytesMax) {
                throw new BackupInvalidException(archive, "it unpacks to more than " + plainBytesMax + " bytes");
            }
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
