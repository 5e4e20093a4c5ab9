package io.raftkv.wal;

import io.raftkv.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Concatenates the entries of one or more consecutive logs into new segments without preallocated space. Each record is
 * its own batch, so damage to any record but the last is distinguishable from a torn tail. The output is deterministic,
 * and memory use is bounded by the largest entry.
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
     * Starts a new log.
     *
     * @param clusterId the new log's cluster ID; configuration entries from another cluster are replaced with no-ops
     * @param afterIndex the index before the first entry to copy, or 0 for the beginning
     * @param afterTerm the term at that index
     */
    public WalConcatenator(UUID clusterId, long afterIndex, long afterTerm, long segmentSizeBytes, SegmentSink target) {
        this.clusterId = clusterId;
        this.lastIndex = afterIndex;
        this.lastTerm = afterTerm;
        this.segmentSizeBytes = segmentSizeBytes;
        this.target = target;
    }

    /**
     * Appends the source's entries that follow the last appended entry.
     *
     * @param source the directory of a log, which may be in use
     * @param sourceClusterId the cluster that the source must belong to
     * @param upTo the last index to append
     * @throws WalCorruptException if the source is damaged at or before {@code upTo}
     * @throws WalGapException if the source does not cover the range, or has a different term at its start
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

    /** Copies the entries of one source log. */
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
            // The term is 0 (unknown) if the log began at a snapshot, including in segments that follow an empty first
            // segment.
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
        target.onEntry(entry);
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
