package io.raftkv.backup;

import io.raftkv.disk.Disk;
import io.raftkv.util.Sha256;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestOutputStream;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;

/**
 * Writes complete backup archives and syncs them to disk.
 *
 * @param key the encryption key; if empty, archives are not encrypted
 */
public record BackupWriter(Disk disk, Clock clock, Optional<BackupKey> key) {
    private static final DateTimeFormatter ROOT_DIRECTORY_FORMAT =
            DateTimeFormatter.ofPattern("'raftkv-'yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    public BackupWriter(Disk disk, Clock clock) {
        this(disk, clock, Optional.empty());
    }

    /**
     * Writes a backup without reading it back; use {@link BackupVerifier} for that.
     *
     * @param target a new {@code .tar.gz} file in an existing directory
     * @throws InsufficientSpaceException before anything is written
     * @throws io.raftkv.snapshot.SnapshotInvalidException if the snapshot does not match its manifest
     * @throws io.raftkv.wal.WalCorruptException if the log is corrupt at or before {@code upToIndex}
     * @throws io.raftkv.wal.WalGapException if the log does not cover the range from the snapshot to {@code upToIndex}
     */
    public WrittenArchive write(BackupSource source, Path target, BackupProgressListener progress) throws IOException {
        requireAbsent(target);
        return write(PreparedBackup.of(disk, source, clock.instant()), target, progress);
    }

    /**
     * Writes a backup from any source. If two runs write the same target, the later run continues and the earlier run
     * fails.
     */
    public WrittenArchive write(BackupContent content, Path target, BackupProgressListener progress)
            throws IOException {
        Path archive = requireAbsent(target);
        try (StagedArchive unfinished = StagedArchive.of(disk, archive)) {
            WrittenArchive written = writeFile(content, unfinished.file(), progress);
            requireAbsent(archive);
            unfinished.publish();
            return new WrittenArchive(archive, written.sizeBytes(), written.sha256());
        }
    }

    /**
     * Writes an archive directly to a file, which must not be visible to other readers yet. Deletes the file on
     * failure.
     *
     * @param file a new file in an existing directory
     * @throws InsufficientSpaceException before anything is written
     */
    public WrittenArchive writeFile(BackupContent content, Path file, BackupProgressListener progress)
            throws IOException {
        InsufficientSpaceException.requireSpace(disk, file.toAbsolutePath().getParent(), content.sizeBytes());
        try (ArchiveFile archive = ArchiveFile.create(file, key)) {
            content.writeTo(archive.content(), progress);
            ArchiveFile.Summary summary = archive.finish();
            content.verifyReceived(summary.contentSha256());
            return new WrittenArchive(file, summary.sizeBytes(), summary.sha256());
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    private Path requireAbsent(Path target) throws IOException {
        Path archive = target.toAbsolutePath().normalize();
        if (disk.exists(archive)) {
            throw new FileAlreadyExistsException(archive.toString());
        }
        return archive;
    }

    /**
     * An archive file that is being written. Only its owner may read it, because it contains every value in the store.
     */
    static final class ArchiveFile implements Closeable {
        /**
         * The size and digests of a finished file.
         *
         * @param sha256 the file's digest
         * @param contentSha256 the plaintext's digest, which differs only if the file is encrypted
         */
        record Summary(long sizeBytes, String sha256, String contentSha256) {}

        private static final int BUFFER_BYTES = 256 << 10;

        private final FileChannel channel;
        private final SyncingOutputStream syncingOutput;
        private final DigestOutputStream digested;
        private final Optional<EncryptingOutputStream> encrypted;
        private final DigestOutputStream content;

        private ArchiveFile(FileChannel channel, Optional<BackupKey> key) throws IOException {
            this.channel = channel;
            this.syncingOutput = new SyncingOutputStream(channel);
            OutputStream file = new BufferedOutputStream(syncingOutput, BUFFER_BYTES);
            this.digested = new DigestOutputStream(file, Sha256.newDigest());
            this.encrypted =
                    key.isPresent() ? Optional.of(new EncryptingOutputStream(digested, key.get())) : Optional.empty();
            this.content =
                    encrypted.isPresent() ? new DigestOutputStream(encrypted.get(), Sha256.newDigest()) : digested;
        }

        /**
         * Creates the file.
         *
         * @param key the encryption key; if empty, the file is not encrypted
         */
        static ArchiveFile create(Path file, Optional<BackupKey> key) throws IOException {
            FileChannel channel = FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            try {
                return new ArchiveFile(channel, key);
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }

        /** Returns the stream to write the content to. */
        OutputStream content() {
            return content;
        }

        /** Finishes the file and syncs it to disk. */
        Summary finish() throws IOException {
            if (encrypted.isPresent()) {
                encrypted.get().finish();
            }
            digested.flush();
            syncingOutput.finish();
            String sha256 = digestOf(digested);
            return new Summary(channel.size(), sha256, encrypted.isPresent() ? digestOf(content) : sha256);
        }

        private static String digestOf(DigestOutputStream stream) {
            return HexFormat.of().formatHex(stream.getMessageDigest().digest());
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    /** Fsyncs a file in the background while it is being written, so that the final fsync is short. */
    static final class SyncingOutputStream extends OutputStream {
        private static final long SYNC_INTERVAL_BYTES = 16L << 20;

        private final FileChannel channel;
        private final OutputStream file;
        private final BackgroundSync backgroundSync = new BackgroundSync();
        private long unsyncedBytes;

        SyncingOutputStream(FileChannel channel) {
            this.channel = channel;
            this.file = Channels.newOutputStream(channel);
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            file.write(bytes, offset, length);
            unsyncedBytes += length;
            if (unsyncedBytes >= SYNC_INTERVAL_BYTES && !backgroundSync.isRunning()) {
                unsyncedBytes = 0;
                backgroundSync.start(() -> channel.force(false));
            }
        }

        /** Blocks until every byte is synced to disk. */
        void finish() throws IOException {
            backgroundSync.await();
            channel.force(true);
        }
    }

    /**
     * Returns the name of an archive's top-level directory, which is also the default archive name without its suffix.
     */
    public static String rootDirectoryName(Instant created) {
        return ROOT_DIRECTORY_FORMAT.format(created);
    }
}
