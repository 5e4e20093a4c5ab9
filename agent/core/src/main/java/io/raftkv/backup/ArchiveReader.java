package io.raftkv.backup;

import io.raftkv.util.InvariantViolation;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Reads a {@code tar.gz} or {@code tar} archive sequentially, regardless of which tool created it. Each entry is
 * validated before its content is read.
 */
public final class ArchiveReader {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int TAR_MAGIC_OFFSET = 257;

    /** Bounds the names that are kept in memory. A data directory has thousands of files. */
    private static final int ENTRIES_MAX = 200_000;

    private final Path archive;
    private final Optional<BackupKey> key;
    private final BackupProgressListener progress;
    private final Set<String> files = new HashSet<>();
    private final Set<String> directories = new HashSet<>();

    /**
     * Creates a reader.
     *
     * @param key required only for an encrypted archive
     */
    ArchiveReader(Path archive, Optional<BackupKey> key, BackupProgressListener progress) {
        this.archive = archive;
        this.key = key;
        this.progress = progress;
    }

    /**
     * Reads the entire archive.
     *
     * @throws BackupInvalidException if the archive is incomplete or corrupt, or contains an entry that is not allowed
     *     in a backup
     */
    void read(ArchiveVisitor visitor) throws IOException {
        read(visitor, Long.MAX_VALUE);
    }

    /** Reads only up to the first file. */
    void readFirst(ArchiveVisitor visitor) throws IOException {
        read(visitor, 1);
    }

    private void read(ArchiveVisitor visitor, long filesMax) throws IOException {
        if (Files.isDirectory(archive)) {
            throw new BackupInvalidException(archive, "it is a directory; pack it into an archive with tar -czf");
        }
        Optional<EncryptionHeader> header = EncryptionHeader.of(archive);
        long totalBytes = Files.size(archive);
        try (ArchiveInputStream counted = ArchiveInputStream.open(archive);
                InputStream stored = decrypted(new BufferedInputStream(counted, BUFFER_BYTES), header);
                InputStream unpacked =
                        header.isEmpty() && isUncompressedTar(stored) ? stored : new StrictGzipInputStream(stored);
                InputStream input = new ReadAheadInputStream(unpacked)) {
            TarReader tar = new TarReader(archive, input);
            for (TarEntry entry = tar.next(); entry != null; entry = tar.next()) {
                if (entry.target().isPresent()) {
                    link(visitor, entry.path(), entry.target().get());
                }
                register(entry);
                if (entry.target().isEmpty() && !entry.directory()) {
                    visitor.file(entry, target -> {
                        progress.progress(counted.count(), totalBytes);
                        return tar.read(target);
                    });
                    if (files.size() == filesMax) {
                        return;
                    }
                }
            }
            if (header.isPresent() && stored.read() >= 0
                    || unpacked instanceof StrictGzipInputStream gzip && gzip.hasTrailingData()) {
                throw new BackupInvalidException(archive, "there is extra data after the end of its compressed data");
            }
            progress.progress(totalBytes, totalBytes);
        } catch (EOFException e) {
            throw new BackupInvalidException(archive, "it is incomplete: its end is missing");
        } catch (ZipException e) {
            throw new BackupInvalidException(
                    archive, "it is corrupt, or not a RaftKV backup (a .tar.gz archive): " + e.getMessage());
        }
    }

    /** Accepts only links to earlier files. Their names were validated, so such a link cannot escape the archive. */
    private void link(ArchiveVisitor visitor, String path, String target) throws IOException {
        if (!files.contains(target) || !visitor.link(path, target)) {
            throw new BackupInvalidException(
                    archive,
                    "it contains an entry of type '1' named " + path
                            + "; hard links are accepted only in plain tar archives, and must point to an earlier"
                            + " file");
        }
    }

    /** Detects an uncompressed tar, because some browsers decompress downloads. */
    private boolean isUncompressedTar(InputStream buffered) throws IOException {
        buffered.mark(TarHeaderEncoder.BLOCK_BYTES);
        byte[] block = buffered.readNBytes(TarHeaderEncoder.BLOCK_BYTES);
        buffered.reset();
        String start = new String(block, StandardCharsets.ISO_8859_1);
        return start.startsWith("ustar", TAR_MAGIC_OFFSET) && !start.startsWith("\037\213");
    }

    private InputStream decrypted(InputStream bytes, Optional<EncryptionHeader> header) throws IOException {
        return header.isPresent() ? DecryptingInputStream.open(archive, bytes, header.get(), key) : bytes;
    }

    /**
     * Records an entry's name. Rejects duplicates and names used for both a file and a directory, because they are
     * ambiguous.
     */
    private void register(TarEntry entry) throws BackupInvalidException {
        String path = entry.path();
        boolean unique = entry.directory() ? !files.contains(path) : files.add(path) && !directories.contains(path);
        if (!unique) {
            throw new BackupInvalidException(archive, "the name \"" + path + "\" appears twice");
        }
        if (entry.directory()) {
            directories.add(path);
        }
        for (int slash = path.lastIndexOf('/'); slash > 0; slash = path.lastIndexOf('/', slash - 1)) {
            String parent = path.substring(0, slash);
            if (files.contains(parent)) {
                throw new BackupInvalidException(archive, "\"" + parent + "\" is both a file and a directory");
            }
            if (!directories.add(parent)) {
                break;
            }
        }
        if (files.size() + directories.size() > ENTRIES_MAX) {
            throw new BackupInvalidException(archive, "it has more than " + ENTRIES_MAX + " entries");
        }
    }

    /** A gzip stream that detects trailing data, which the JDK's implementation ignores. */
    private static final class StrictGzipInputStream extends GZIPInputStream {
        private static final int TRAILER_BYTES = 8;

        StrictGzipInputStream(InputStream input) throws IOException {
            super(input, BUFFER_BYTES);
        }

        /**
         * Returns whether nonzero bytes follow the compressed data; some media pad files with zeros. Call only at the
         * end of the stream.
         */
        boolean hasTrailingData() throws IOException {
            for (int at = len - inf.getRemaining() + TRAILER_BYTES; at < len; at++) {
                if (buf[at] != 0) {
                    return true;
                }
            }
            int next = in.read();
            while (next == 0) {
                next = in.read();
            }
            return next > 0;
        }
    }

    /**
     * Reads ahead on a separate thread, so that decompression and processing can use two CPUs. A source error is thrown
     * at the same stream position as it would be without read-ahead.
     */
    static final class ReadAheadInputStream extends InputStream {
        private static final int CHUNKS = 4;
        private static final int CHUNK_BYTES = 256 << 10;

        private final InputStream source;
        private final BlockingQueue<Chunk> empty = new ArrayBlockingQueue<>(CHUNKS);
        private final BlockingQueue<Chunk> full = new ArrayBlockingQueue<>(CHUNKS);
        private final Thread reader = new Thread(this::readAll, "raftkv-read-ahead");
        private Chunk current = new Chunk(0);

        /** A buffer passed between the two threads. A length of -1 marks the end of the stream. */
        private static final class Chunk {
            private final byte[] bytes;
            private int length;
            private int position;
            private Throwable failure;

            Chunk(int size) {
                bytes = new byte[size];
            }
        }

        /**
         * Starts reading ahead.
         *
         * @param source the stream to read, which this stream owns and closes
         */
        ReadAheadInputStream(InputStream source) {
            this.source = source;
            for (int i = 0; i < CHUNKS; i++) {
                empty.add(new Chunk(CHUNK_BYTES));
            }
            reader.setDaemon(true);
            reader.start();
        }

        private void readAll() {
            try {
                boolean more = true;
                while (more) {
                    Chunk chunk = empty.take();
                    more = fill(chunk);
                    full.put(chunk);
                }
            } catch (InterruptedException closed) {
                // The stream was closed, so the remaining data is not needed.
            }
        }

        private boolean fill(Chunk chunk) {
            chunk.position = 0;
            try {
                chunk.length = source.read(chunk.bytes, 0, chunk.bytes.length);
            } catch (IOException | RuntimeException | Error e) {
                chunk.length = -1;
                chunk.failure = e;
            }
            return chunk.length >= 0;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            while (current.position == current.length) {
                next();
            }
            if (current.length < 0) {
                rethrow(current.failure);
                return -1;
            }
            int count = Math.min(length, current.length - current.position);
            System.arraycopy(current.bytes, current.position, target, offset, count);
            current.position += count;
            return count;
        }

        private void next() throws IOException {
            try {
                if (current.bytes.length > 0) {
                    empty.put(current);
                }
                current = full.take();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }

        private static void rethrow(Throwable failure) throws IOException {
            if (failure instanceof IOException ioFailure) {
                throw ioFailure;
            }
            if (failure instanceof RuntimeException || failure instanceof Error) {
                throw new InvariantViolation("cannot read the input stream", failure);
            }
        }

        @Override
        public void close() throws IOException {
            reader.interrupt();
            boolean interrupted = false;
            while (reader.isAlive()) {
                try {
                    reader.join();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            source.close();
        }
    }
}
