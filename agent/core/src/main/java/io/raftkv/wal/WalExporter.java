package io.raftkv.wal;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Exports a range of a log, which may be in use, as new segments (see {@link WalConcatenator}). A range of committed
 * entries always produces the same bytes, so a caller that needs the digests first can export twice.
 */
public final class WalExporter {
    private final Disk disk;
    private final Path source;
    private final UUID clusterId;
    private final SegmentRange range;

    /**
     * Creates an exporter.
     *
     * @param source the log's directory, which must belong to {@code clusterId}
     */
    public WalExporter(Disk disk, Path source, UUID clusterId) {
        this(disk, source, clusterId, SegmentRange.ALL);
    }

    WalExporter(Disk disk, Path source, UUID clusterId, SegmentRange range) {
        this.disk = disk;
        this.source = source;
        this.clusterId = clusterId;
        this.range = range;
    }

    /**
     * Verifies that the log contains the entry that a parent backup ends with, so that an incremental backup can
     * continue from it.
     *
     * @return the epoch in which the entry was written
     * @throws WalCorruptException if the source is damaged at that entry
     * @throws WalGapException if the entry is missing or has a different term
     */
    public long requireEntry(long index, long term) throws IOException {
        EntryFinder finder = new EntryFinder(index);
        WalReport report = new WalScanner(disk, source)
                .expecting(clusterId)
                .within(range)
                .from(index)
                .upTo(index)
                .scanRecords(finder)
                .report();
        if (report.verdict() instanceof WalVerdict.Fault fault) {
            throw fault.toException();
        }
        if (finder.term != term) {
            throw new WalGapException(
                    source,
                    finder.term < 0
                            ? "it does not contain entry " + index
                            : "entry " + index + " has term " + finder.term + " instead of " + term);
        }
        return finder.epoch;
    }

    private static final class EntryFinder implements WalRecordVisitor {
        private final long index;
        private long epoch;
        private long term = -1;

        EntryFinder(long index) {
            this.index = index;
        }

        @Override
        public void segment(Path file, SegmentHeader header) {
            epoch = header.epoch();
        }

        @Override
        public void record(RecordHeader header, Path file, long offset, ByteBuffer record) {
            if (header.index() == index) {
                term = header.term();
            }
        }
    }

    /**
     * Exports the entries after a position.
     *
     * @param afterTerm the term of entry {@code afterIndex}, according to the snapshot
     * @param lastIndex the last entry to export; for a log in use, at most the node's reported applied index
     * @throws WalCorruptException if the source is damaged at or before {@code lastIndex}
     * @throws WalGapException if the source does not cover the range, or has a different term at the position
     */
    public ExportedLog export(
            long afterIndex, long afterTerm, long lastIndex, long segmentSizeBytes, SegmentSink target)
            throws IOException {
        WalConcatenator join = new WalConcatenator(clusterId, afterIndex, afterTerm, segmentSizeBytes, target);
        join.append(disk, source, clusterId, range, lastIndex);
        return join.finish();
    }
}
