package io.raftkv.backup;

import io.raftkv.command.LogPosition;
import io.raftkv.disk.Disk;
import io.raftkv.util.Sha256;
import io.raftkv.wal.ExportedLog;
import io.raftkv.wal.SegmentSink;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalEntryType;
import io.raftkv.wal.WalExporter;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * A backup whose manifest is computed before any byte is written. This lets the manifest, with every file's digest,
 * come first in the archive without staging a copy of the data, at the cost of reading the log twice.
 */
public record PreparedBackup(Disk disk, BackupSource source, Instant created, BackupManifest manifest)
        implements BackupContent {
    private static final long SEGMENT_BYTES = 64L << 20;

    /**
     * Prepares a backup by reading the log and the snapshot's manifest.
     *
     * @param source must not change until {@link #writeTo} returns
     * @throws io.raftkv.snapshot.SnapshotInvalidException if the snapshot does not match its manifest
     * @throws BackupInvalidException if the log is from a different epoch than the parent backup, or ends before it
     * @throws io.raftkv.wal.WalCorruptException if the log is corrupt at or before the last entry
     * @throws io.raftkv.wal.WalGapException if the log does not cover the range from the backup's start to the last
     *     entry
     */
    public static PreparedBackup of(Disk disk, BackupSource source, Instant created) throws IOException {
        BackupStartMetadata base = BackupStartMetadata.of(disk, source.start());
        boolean incremental = base.parent().isPresent() && base.position().index() > 0;
        if (incremental) {
            requireContinuable(disk, source, (BackupStart.Continuation) source.start());
        }
        ArchivedStateSummary end = source.end().index() > base.position().index()
                ? source.end()
                : base.state().orElse(source.end());
        SegmentDigester segments = new SegmentDigester();
        ExportedLog log = export(disk, source, base.clusterId(), base.position(), segments);
        if (incremental && log.epoch() > base.epoch()) {
            throw new BackupInvalidException(source.walDirectory(), "its log continues in epoch " + log.epoch());
        }
        List<BackupFileEntry> files = new ArrayList<>(base.files());
        files.addAll(segments.entries);
        BackupManifest manifest = new BackupManifest(
                segments.formatVersion,
                base.clusterId(),
                Math.max(base.epoch(), log.epoch()),
                0,
                base.position(),
                new LogPosition(log.lastTerm(), log.lastIndex()),
                Math.max(base.stampMillis(), log.lastStampMillis()),
                base.members(),
                end.keyCount(),
                end.stateHash(),
                base.parent().orElse(null),
                files,
                created.toEpochMilli(),
                source.createdBy(),
                source.lineage(),
                source.followsStampMillis(),
                source.currentAtMillis());
        return new PreparedBackup(disk, source, created, manifest);
    }

    private static void requireContinuable(Disk disk, BackupSource source, BackupStart.Continuation parent)
            throws IOException {
        if (source.end().index() < parent.last().index()) {
            throw new BackupInvalidException(
                    source.walDirectory(),
                    "it ends with entry " + source.end().index() + ", but " + parent.parent() + " ends with "
                            + parent.last().index());
        }
        long epoch = new WalExporter(disk, source.walDirectory(), parent.clusterId())
                .requireEntry(parent.last().index(), parent.last().term());
        if (epoch != parent.epoch()) {
            throw new BackupInvalidException(
                    source.walDirectory(),
                    "its entry " + parent.last().index() + " is from epoch " + epoch + ", but in " + parent.parent()
                            + " it is from epoch " + parent.epoch());
        }
    }

    private static ExportedLog export(
            Disk disk, BackupSource source, UUID clusterId, LogPosition after, SegmentSink target) throws IOException {
        return new WalExporter(disk, source.walDirectory(), clusterId)
                .export(after.index(), after.term(), source.end().index(), SEGMENT_BYTES, target);
    }

    /**
     * Returns the name of the archive's top-level directory, which is also the default archive name without its suffix.
     */
    public String name() {
        return BackupWriter.rootDirectoryName(created);
    }

    @Override
    public long sizeBytes() {
        return manifest.sizeBytes();
    }

    /**
     * Writes the archive. On failure, the partial output is not a valid archive.
     *
     * @param target the stream to write to, which is left open
     * @throws BackupInvalidException if a file no longer matches the manifest
     */
    @Override
    public void writeTo(OutputStream target, BackupProgressListener progress) throws IOException {
        writeTo(target, true, progress);
    }

    /** @param compress if false, the archive is a single gzip member of uncompressed blocks */
    public void writeTo(OutputStream target, boolean compress, BackupProgressListener progress) throws IOException {
        TarWriter tar = new TarWriter(target, compress, name(), created, manifest.sizeBytes(), progress);
        tar.writeManifest(BackupManifestCodec.encode(manifest));
        List<BackupFileEntry> segments = new ArrayList<>();
        for (BackupFileEntry file : manifest.files()) {
            if (file.isSegment()) {
                segments.add(file);
            } else {
                tar.add(file, snapshot().resolve(Path.of(file.path()).getFileName()));
            }
        }
        SegmentArchiver archived = new SegmentArchiver(tar, segments.iterator());
        export(disk, source, manifest.clusterId(), manifest.follows(), archived);
        archived.requireAll();
        tar.finish();
    }

    private Path snapshot() {
        return ((BackupStart.Snapshot) source.start()).directory();
    }

    /** Computes the segments' sizes and digests in the first pass. */
    private static final class SegmentDigester implements SegmentSink {
        private final List<BackupFileEntry> entries = new ArrayList<>();
        private String name;
        private Sha256 digest;
        private long sizeBytes;
        private int formatVersion = BackupManifest.FORMAT_VERSION;

        @Override
        public void onEntry(WalEntry entry) {
            // A command group begins with its format version.
            if (entry.type() == WalEntryType.DATA
                    && entry.payload().length > 0
                    && entry.payload()[0] <= BackupManifest.FORMAT_VERSION_NEWEST) {
                formatVersion = Math.max(formatVersion, entry.payload()[0]);
            }
        }

        @Override
        public void begin(String fileName) {
            name = fileName;
            digest = new Sha256();
            sizeBytes = 0;
        }

        @Override
        public void write(ByteBuffer bytes) {
            sizeBytes += bytes.remaining();
            digest.update(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        }

        @Override
        public void end() {
            entries.add(new BackupFileEntry(name, sizeBytes, digest.hex()));
        }
    }

    /** Writes the segments to the archive in the second pass, and checks that they match the first pass. */
    private final class SegmentArchiver implements SegmentSink {
        private final TarWriter tar;
        private final Iterator<BackupFileEntry> expected;

        SegmentArchiver(TarWriter tar, Iterator<BackupFileEntry> expected) {
            this.tar = tar;
            this.expected = expected;
        }

        @Override
        public void begin(String fileName) throws IOException {
            BackupFileEntry next = expected.hasNext() ? expected.next() : null;
            if (next == null || !next.path().equals(fileName)) {
                throw changed();
            }
            tar.begin(next);
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            tar.write(bytes);
        }

        @Override
        public void end() throws IOException {
            tar.end(source.walDirectory(), true);
        }

        void requireAll() throws IOException {
            if (expected.hasNext()) {
                throw changed();
            }
        }

        private BackupInvalidException changed() {
            return new BackupInvalidException(source.walDirectory(), "its log changed while it was being read");
        }
    }

    /** Writes an archive sequentially, checking each file against its manifest entry. */
    static final class TarWriter {
        private static final int BUFFER_BYTES = 256 << 10;
        private static final int LEVEL_STORED = 0;
        private static final int LEVEL_FAST = 1;
        /** Two blocks of zeros. */
        private static final int END_MARK_BYTES = 2 * TarHeaderEncoder.BLOCK_BYTES;

        private final MultiMemberGzipStream compressed;
        /**
         * Buffers headers, which are too small to deflate individually. Flushed before the compression level changes.
         */
        private final OutputStream tar;

        private final int level;
        private final String root;
        private final Instant created;
        private final BackupProgressListener progress;
        private final long totalBytes;
        private final byte[] buffer = new byte[BUFFER_BYTES];
        private String snapshotDirectory = "";
        private long doneBytes;

        private BackupFileEntry entry;
        private Sha256 digest;
        private long entryBytes;

        /**
         * Creates a writer.
         *
         * @param totalBytes the size of all files, for progress reporting
         */
        TarWriter(
                OutputStream target,
                boolean compress,
                String root,
                Instant created,
                long totalBytes,
                BackupProgressListener progress) {
            this.compressed = new MultiMemberGzipStream(target);
            this.tar = new BufferedOutputStream(compressed, BUFFER_BYTES);
            this.level = compress ? LEVEL_FAST : LEVEL_STORED;
            this.root = root;
            this.created = created;
            this.totalBytes = totalBytes;
            this.progress = progress;
        }

        void writeManifest(byte[] encoded) throws IOException {
            compressed.level(level);
            directory("");
            tar.write(TarHeaderEncoder.file(root + "/" + BackupManifest.FILE_NAME, encoded.length, created));
            tar.write(encoded);
            pad(encoded.length);
        }

        /**
         * Adds a file.
         *
         * @throws BackupInvalidException if the file does not match its manifest entry
         */
        void add(BackupFileEntry file, Path content) throws IOException {
            begin(file);
            try (InputStream input = Files.newInputStream(content)) {
                for (int count = input.read(buffer); count > 0 && entryBytes + count <= file.sizeBytes(); ) {
                    write(buffer, 0, count);
                    count = input.read(buffer);
                }
                // Any remaining data means that the file has grown.
                end(content, input.read() < 0);
            }
        }

        void begin(BackupFileEntry file) throws IOException {
            if (!file.isSegment()) {
                writeSnapshotDirectories(file.path().substring(0, file.path().lastIndexOf('/') + 1));
            }
            tar.flush();
            compressed.level(file.isTable() ? LEVEL_STORED : level);
            tar.write(TarHeaderEncoder.file(root + "/" + file.path(), file.sizeBytes(), created));
            entry = file;
            digest = new Sha256();
            entryBytes = 0;
        }

        void write(ByteBuffer bytes) throws IOException {
            write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        }

        private void write(byte[] bytes, int offset, int length) throws IOException {
            tar.write(bytes, offset, length);
            digest.update(bytes, offset, length);
            entryBytes += length;
            doneBytes += length;
            progress.progress(doneBytes, totalBytes);
        }

        /**
         * Finishes the current file.
         *
         * @param content the source path, for the error message
         */
        void end(Path content, boolean fullyRead) throws IOException {
            if (!fullyRead || entryBytes != entry.sizeBytes() || !digest.hex().equals(entry.sha256())) {
                throw new BackupInvalidException(
                        content,
                        "its content differs from the manifest: it is corrupt, or was changed while it"
                                + " was being read");
            }
            pad(entryBytes);
        }

        private void writeSnapshotDirectories(String directory) throws IOException {
            if (!snapshotDirectory.equals(directory)) {
                directory("snapshots/");
                directory(directory);
                snapshotDirectory = directory;
            }
        }

        private void directory(String path) throws IOException {
            tar.write(TarHeaderEncoder.directory(root + "/" + path, created));
        }

        private void pad(long sizeBytes) throws IOException {
            tar.write(new byte[TarHeaderEncoder.paddingBytes(sizeBytes)]);
        }

        /** Writes the end-of-archive marker, without which readers reject the archive as incomplete. */
        void finish() throws IOException {
            tar.write(new byte[END_MARK_BYTES]);
            tar.flush();
            compressed.finish();
        }
    }

    /**
     * A gzip stream whose compression level can change. RFC 1952 (section 2.2) allows a file to be a series of members,
     * which decompressors read as one stream.
     */
    static final class MultiMemberGzipStream extends OutputStream {
        private static final int BUFFER_BYTES = 64 << 10;

        /** Compression must save a tenth of each sample, or the next {@link #SKIPPED_BYTES} are stored. */
        private static final int SAMPLE_BYTES = 256 << 10;

        private static final double RATIO_MAX = 0.9;
        private static final int SKIPPED_BYTES = 8 << 20;

        private final OutputStream target;
        private Member member;
        private int requestedLevel;
        private long bytesToSkip;

        MultiMemberGzipStream(OutputStream target) {
            this.target = target;
        }

        /**
         * Sets the compression level for data that shrinks.
         *
         * @param level the deflate level: 0 stores without compression, and 1 is the fastest
         */
        void level(int level) {
            requestedLevel = level;
        }

        void finish() throws IOException {
            if (member != null) {
                member.end();
                member = null;
            }
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int level = bytesToSkip > 0 ? Deflater.NO_COMPRESSION : requestedLevel;
            if (member == null || member.level != level) {
                finish();
                member = new Member(target, level);
            }
            member.write(bytes, offset, length);
            bytesToSkip -= length;
            if (level != Deflater.NO_COMPRESSION && member.endsIncompressibleSample()) {
                bytesToSkip = SKIPPED_BYTES;
            }
        }

        @Override
        public void close() throws IOException {
            finish();
            target.close();
        }

        private static final class Member extends GZIPOutputStream {
            private final int level;
            private long sampledBytesIn;
            private long sampledBytesOut;

            Member(OutputStream target, int level) throws IOException {
                super(target, BUFFER_BYTES);
                this.level = level;
                def.setLevel(level);
            }

            /** Returns whether the last write completed a sample that did not shrink. */
            boolean endsIncompressibleSample() {
                long bytesIn = def.getBytesRead() - sampledBytesIn;
                if (bytesIn < SAMPLE_BYTES) {
                    return false;
                }
                long bytesOut = def.getBytesWritten() - sampledBytesOut;
                sampledBytesIn += bytesIn;
                sampledBytesOut += bytesOut;
                return bytesOut > RATIO_MAX * bytesIn;
            }

            /** Completes the member and frees its deflater, without closing the underlying stream. */
            void end() throws IOException {
                try {
                    finish();
                } finally {
                    def.end();
                }
                out.flush();
            }
        }
    }
}
