package io.raftkv.wal;

import io.raftkv.disk.Disk;
import io.raftkv.disk.DiskFile;
import io.raftkv.util.Check;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a WAL directory: validates every record, removes a torn tail and rejects corruption before the tail. */
public final class WalRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(WalRecovery.class);
    private static final int ZEROS_BYTES = 64 << 10;
    private static final int REWRITE_CHUNK_BYTES = 1 << 20;

    private WalRecovery() {}

    /**
     * Opens the log, creating its directory if necessary. An empty log starts at index 1.
     *
     * @throws WalCorruptException if a record before the tail is damaged, or a segment is missing or belongs to another
     *     cluster or a later epoch; nothing is modified
     * @throws IOException if the files cannot be read, or the torn tail cannot be durably removed
     */
    public static RecoveredWal open(Disk disk, Path directory, WalOptions options, WalListener listener)
            throws IOException {
        return open(disk, directory, options, listener, task -> DaemonThreads.start("wal-spare", task));
    }

    /**
     * Opens the log with a custom background executor.
     *
     * @param background preallocates spare segments, one at a time
     */
    public static RecoveredWal open(
            Disk disk, Path directory, WalOptions options, WalListener listener, Executor background)
            throws IOException {
        disk.createDirectories(directory);
        IndexBuilder loaded = new IndexBuilder(disk);
        try {
            WalScanResult scan = new WalScanner(disk, directory)
                    .expecting(options.clusterId())
                    .scanRecords(loaded);
            requireUsable(scan, options);
            long tornBytes = repair(disk, directory, scan);
            WalIndex index = loaded.build(() -> firstSegment(disk, directory, options));
            Wal wal = new Wal(disk, directory, options, listener, index, background);
            log(directory, wal, tornBytes);
            return new RecoveredWal(wal, loaded.configurations(), tornBytes);
        } catch (IOException | RuntimeException e) {
            loaded.close();
            throw e;
        }
    }

    private static void log(Path directory, Wal wal, long tornBytes) {
        LOG.info(
                "wal opened path={} firstIndex={} lastIndex={} lastTerm={} tornBytes={}",
                directory,
                wal.firstIndex(),
                wal.lastIndex(),
                wal.lastTerm(),
                tornBytes);
    }

    private static void requireUsable(WalScanResult scan, WalOptions options) throws WalCorruptException {
        if (scan.report().verdict() instanceof WalVerdict.Fault fault) {
            throw fault.toException();
        }
        List<ScannedSegment> segments = scan.segments();
        if (!segments.isEmpty() && last(segments).header().epoch() > options.epoch()) {
            throw new WalCorruptException(
                    last(segments).file(),
                    SegmentHeader.EPOCH_OFFSET,
                    "was written in epoch " + last(segments).header().epoch() + ", but this node is in epoch "
                            + options.epoch());
        }
    }

    private static ScannedSegment last(List<ScannedSegment> segments) {
        return segments.get(segments.size() - 1);
    }

    /**
     * Durably repairs the files to match the scan's result.
     *
     * @return the number of torn tail bytes removed
     */
    private static long repair(Disk disk, Path directory, WalScanResult scan) throws IOException {
        List<Path> disposable = new ArrayList<>(scan.obsolete());
        disk.list(directory).stream()
                .filter(file -> file.getFileName().toString().endsWith(SegmentName.SPARE_SUFFIX))
                .forEach(disposable::add);
        for (Path file : disposable) {
            disk.delete(file);
        }
        disk.syncDirectory(directory);
        List<ScannedSegment> segments = scan.segments();
        for (int position = 0; position + 1 < segments.size(); position++) {
            if (segments.get(position).result().end() != SegmentEndKind.SEALED) {
                seal(disk, segments.get(position));
            }
        }
        return segments.isEmpty() ? 0 : repairTail(disk, last(segments));
    }

    /**
     * Writes a seal that is missing because of a crash between creating the successor and sealing, or after a suffix
     * truncation.
     */
    private static void seal(Disk disk, ScannedSegment segment) throws IOException {
        SegmentScanResult result = segment.result();
        ByteBuffer seal = RecordHeader.encodeSeal(
                segment.header().seed(), result.endOffset(), result.lastTerm(), result.lastIndex() + 1);
        try (DiskFile file = disk.openForWriting(segment.file())) {
            file.write(seal, result.endOffset());
            file.sync();
        }
    }

    /**
     * Removes any torn tail and always fsyncs the segment, because a killed process may have left entries only in the
     * page cache and readers assume that they are durable. The last batch is rewritten first: after a failed fsync, the
     * kernel marks its pages clean, and another fsync would skip them.
     */
    private static long repairTail(Disk disk, ScannedSegment last) throws IOException {
        SegmentScanResult result = last.result();
        long tornBytes = result.end() == SegmentEndKind.TORN ? result.garbageEnd() - result.endOffset() : 0;
        try (DiskFile file = disk.openForWriting(last.file())) {
            if (tornBytes > 0) {
                LOG.warn(
                        "wal torn tail removed path={} offset={} bytes={} lastIndex={}",
                        last.file(),
                        result.endOffset(),
                        tornBytes,
                        result.lastIndex());
                zero(file, result.endOffset(), result.garbageEnd());
            }
            rewrite(file, result.lastBatchOffset(), result.endOffset());
            file.sync();
        }
        return tornBytes;
    }

    private static void rewrite(DiskFile file, long from, long to) throws IOException {
        long position = from;
        while (position < to) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(REWRITE_CHUNK_BYTES, to - position));
            while (bytes.hasRemaining()) {
                Check.invariant(
                        file.read(bytes, position + bytes.position()) > 0,
                        "the log became shorter after it was verified");
            }
            file.write(bytes.flip(), position);
            position += bytes.limit();
        }
    }

    private static void zero(DiskFile file, long from, long to) throws IOException {
        for (long position = from; position < to; position += ZEROS_BYTES) {
            file.write(ByteBuffer.allocate((int) Math.min(ZEROS_BYTES, to - position)), position);
        }
    }

    private static Segment firstSegment(Disk disk, Path directory, WalOptions options) throws IOException {
        SegmentHeader header = new SegmentHeader(false, options.clusterId(), options.epoch(), 1, 1, 0);
        try (SegmentWriter created = SegmentWriter.create(disk, directory, header, Optional.empty())) {
            return new Segment(created.path(), header, disk.openForReading(created.path()));
        }
    }

    /** Collects record offsets, terms and configuration entries during the recovery scan. */
    static final class IndexBuilder implements WalRecordVisitor {
        /** Creates the first segment of an empty log. */
        interface FirstSegmentFactory {
            Segment create() throws IOException;
        }

        private final Disk disk;
        private final List<Segment> segments = new ArrayList<>();
        private final TermIndex terms = new TermIndex();
        private final List<WalEntry> configurations = new ArrayList<>();

        IndexBuilder(Disk disk) {
            this.disk = disk;
        }

        @Override
        public void segment(Path file, SegmentHeader header) throws IOException {
            segments.add(new Segment(file, header, disk.openForReading(file)));
        }

        @Override
        public void record(RecordHeader header, Path file, long offset, ByteBuffer record) {
            segments.get(segments.size() - 1).add(header.recordBytes());
            terms.append(header.index(), header.term());
            if (header.typeCode() == WalEntryType.CONFIGURATION.code()) {
                configurations.add(WalScanner.entry(header, record));
            }
        }

        /** Builds the index. Call this after all repairs to the files are complete. */
        WalIndex build(FirstSegmentFactory firstSegment) throws IOException {
            if (segments.isEmpty()) {
                segments.add(firstSegment.create());
            }
            for (Segment segment : segments) {
                segment.readSize();
            }
            return new WalIndex(segments, terms);
        }

        List<WalEntry> configurations() {
            return List.copyOf(configurations);
        }

        void close() throws IOException {
            for (Segment segment : segments) {
                segment.closeReader();
            }
        }
    }
}
