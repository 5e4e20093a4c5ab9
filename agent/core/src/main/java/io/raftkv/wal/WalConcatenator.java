package io.raftkv.wal;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Makes one log, in fresh segments of exactly the size they need, of the entries of one or of several that follow each
 * other. Every record is its own batch, so that damage to any but the last one can be told from a torn tail. The same
 * entries give the same bytes each time. Memory is that of the largest entry.
 */
public final class WalConcatenator {
    private final UUID clusterId;
    private final long segmentSizeBytes;
    private final SegmentSink target;

    private long lastIndex;
    private long lastTerm;
    private long lastStampMillis;
    private SegmentHeader header;
    private long offset;

    /**
     * @param clusterId that the new log belongs to; where the sources belong to another one, entries that name the
     *     members of that cluster are written as empty ones
     * @param afterIndex the entry before the first one wanted, 0 for the beginning
     * @param afterTerm its term
     */
    public WalConcatenator(UUID clusterId, long afterIndex, long afterTerm, long segmentSizeBytes, SegmentSink target) {
        this.clusterId = clusterId;
        this.lastIndex = afterIndex;
        this.lastTerm = afterTerm;
        this.segmentSizeBytes = segmentSizeBytes;
        this.target = target;
    }

    /**
     * Takes the entries after the last one so far.
     *
     * @param source directory of a log, which may be in use
     * @param sourceClusterId that it must belong to
     * @param upTo the last entry to take
     * @throws WalCorruptException if the source is damaged at or before {@code upTo}
     * @throws WalGapException if the source does not reach from the last entry so far to {@code upTo}, or has another
     *     term there
     */
    public void append(Disk disk, Path source, UUID sourceClusterId, long upTo) throws IOException {
        append(disk, source, sourceClusterId, SegmentRange.ALL, upTo);
    }

    void append(Disk disk, Path source, UUID sourceClusterId, SegmentRange range, long upTo) throws IOException {
        long after = lastIndex;
        if (upTo > after) {
            WalScanResult walScanResult = new WalScanner(disk, source)
                    .expecting(sourceClusterId)
                    .within(range)
                    .from(after)
                    .upTo(upTo)
                    .scanRecords(new CopyingVisitor(source, !sourceClusterId.equals(clusterId)));
            requireComplete(source, walScanResult.report(), after, upTo);
        }
    }

    private static void requireComplete(Path source, WalReport report, long after, long upTo) throws IOException {
        if (report.verdict() instanceof WalVerdict.Fault fault) {
            throw fault.toException();
        }
        if (report.firstIndex() > after + 1) {
            throw new WalGapException(
                    source,
                    "it starts at entry " + report.firstIndex() + ", but entry " + (after + 1)
                            + " is needed. The older entries were deleted after a newer snapshot; use that snapshot");
        }
        if (report.lastIndex() < upTo) {
            throw new WalGapException(
                    source, "it ends with entry " + report.lastIndex() + ", but entry " + upTo + " is needed");
        }
    }

    /** Ends the last segment. */
    public ExportedLog finish() throws IOException {
        if (header != null) {
            target.end();
        }
        return new ExportedLog(lastIndex, lastTerm, lastStampMillis, header == null ? 0 : header.epoch());
    }

    /** Hears one source. */
    private final class CopyingVisitor implements WalRecordVisitor {
        private final Path source;
        private final boolean foreignCluster;
        private final long afterIndex = lastIndex;
        private final long afterTerm = lastTerm;
        private long epoch;

        CopyingVisitor(Path source, boolean foreignCluster) {
            this.source = source;
            this.foreignCluster = foreignCluster;
        }

        @Override
        public void segment(Path file, SegmentHeader sourceHeader) throws IOException {
            epoch = sourceHeader.epoch();
            // 0 where the log began with a snapshot: nobody knew the term, also not the segments that followed an empty
            // one.
            boolean hasPreviousTerm = sourceHeader.firstIndex() == afterIndex + 1 && sourceHeader.termBefore() != 0;
            if (hasPreviousTerm) {
                requireTerm(sourceHeader.termBefore());
            }
        }

        @Override
        public void record(RecordHeader record, Path file, long sourceOffset, ByteBuffer bytes) throws IOException {
            if (record.index() == afterIndex) {
                requireTerm(record.term());
            } else if (record.index() > afterIndex) {
                WalEntry entry = WalScanner.entry(record, bytes);
                boolean foreignConfiguration = foreignCluster && entry.type() == WalEntryType.CONFIGURATION;
                add(
                        epoch,
                        foreignConfiguration
                                ? new WalEntry(entry.term(), entry.index(), WalEntryType.NO_OP, 0, new byte[0])
                                : entry);
            }
        }

        private void requireTerm(long term) throws WalGapException {
            if (term != afterTerm) {
                throw new WalGapException(
                        source, "entry " + afterIndex + " has term " + term + " instead of " + afterTerm);
            }
        }
    }

    private void add(long epoch, WalEntry entry) throws IOException {
        long recordBytes = RecordHeader.recordBytes(entry.payload().length);
        boolean full = header != null && offset + recordBytes > segmentSizeBytes;
        if (header == null || full || header.epoch() != epoch) {
            roll(epoch, entry.index());
        }
        ByteBuffer copied = ByteBuffer.allocate((int) recordBytes);
        RecordHeader.encode(copied, header.seed(), offset, entry, 0);
        write(copied.flip());
        lastIndex = entry.index();
        lastTerm = entry.term();
        lastStampMillis = Math.max(lastStampMillis, entry.stampMillis());
    }

    private void roll(long epoch, long firstIndex) throws IOException {
        if (header != null) {
            write(RecordHeader.encodeSeal(header.seed(), offset, lastTerm, lastIndex + 1));
            target.end();
        }
        long sequence = header == null ? 1 : header.sequence() + 1;
        header = new SegmentHeader(false, clusterId, epoch, sequence, firstIndex, lastTerm);
        offset = 0;
        target.begin(SegmentName.of(header).toString());
        write(header.encode());
    }

    private void write(ByteBuffer bytes) throws IOException {
        offset += bytes.remaining();
        target.write(bytes);
    }
}
