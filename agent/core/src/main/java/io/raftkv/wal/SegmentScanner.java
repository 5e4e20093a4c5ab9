package io.raftkv.wal;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads one segment's records in order and determines where and how they end. {@link WalScanner} decides whether that
 * ending is a defect, which depends on the later segments.
 */
final class SegmentScanner {
    /** Receives each valid record in order. */
    interface Sink {
        /**
         * Handles one record.
         *
         * @param record the entire record, from position to limit; valid only during the call
         * @return whether to continue
         */
        boolean record(RecordHeader header, long offset, ByteBuffer record) throws IOException;
    }

    private final WindowedFileReader window;
    private final int seed;
    private long offset = SegmentHeader.SIZE_BYTES;
    private long lastBatchOffset = SegmentHeader.SIZE_BYTES;
    private long lastIndex;
    private long lastTerm;
    private long lastStampMillis;

    SegmentScanner(WindowedFileReader window, SegmentHeader header) {
        this.window = window;
        this.seed = header.seed();
        this.lastIndex = header.firstIndex() - 1;
        this.lastTerm = header.termBefore();
    }

    SegmentScanResult run(Sink sink) throws IOException {
        while (true) {
            RecordHeader record = validRecordAt(offset);
            if (record == null) {
                return classifyEnd();
            }
            if (record.index() != lastIndex + 1 || record.term() < lastTerm) {
                return result(
                        SegmentEndKind.DAMAGED,
                        offset,
                        String.format(
                                "entry %d of term %d follows entry %d of term %d",
                                record.index(), record.term(), lastIndex, lastTerm));
            }
            if (record.isSeal()) {
                return result(SegmentEndKind.SEALED, offset, "");
            }
            if (!sink.record(record, offset, window.read(offset, (int) record.recordBytes()))) {
                return result(SegmentEndKind.STOPPED, offset, "");
            }
            if (record.batchPosition() == 0) {
                lastBatchOffset = offset;
            }
            offset += record.recordBytes();
            lastIndex = record.index();
            lastTerm = record.term();
            lastStampMillis = Math.max(lastStampMillis, record.stampMillis());
        }
    }

    /** Returns the header of the intact record at an offset, or {@code null} if there is none. */
    private RecordHeader validRecordAt(long position) throws IOException {
        ByteBuffer start = window.read(position, RecordHeader.SIZE_BYTES);
        if (start.remaining() < RecordHeader.SIZE_BYTES) {
            return null;
        }
        RecordHeader record = RecordHeader.decode(start);
        if (!record.isPlausible(window.size() - position)) {
            return null;
        }
        ByteBuffer recordBuffer = window.read(position, (int) record.recordBytes());
        boolean matches = recordBuffer.remaining() == record.recordBytes()
                && record.checksum() == RecordHeader.checksum(seed, position, recordBuffer);
        return matches ? record : null;
    }

    /**
     * Distinguishes a torn tail from corruption. A power loss during an fsync may persist any subset of its sectors, so
     * an intact record after an invalid record does not prove corruption. Only a record from a <em>later</em> fsync
     * does, because it was written after the invalid region had been synced and possibly acknowledged.
     */
    private SegmentScanResult classifyEnd() throws IOException {
        long garbageEnd = offset;
        long position = offset;
        while (position < window.size()) {
            ByteBuffer bytes = window.read(position, 64 << 10);
            if (!bytes.hasRemaining()) {
                break;
            }
            int skipped = countLeadingZeros(bytes);
            if (skipped == bytes.remaining()) {
                position += skipped;
                continue;
            }
            position += skipped - skipped % RecordHeader.ALIGNMENT_BYTES;
            RecordHeader later = validRecordAt(position);
            if (later != null && later.batchFirstIndex() > lastIndex + 1) {
                return result(
                        SegmentEndKind.DAMAGED,
                        garbageEnd,
                        String.format(
                                "entry %d is corrupt, but the later entry %d is intact at byte %d, so"
                                        + " this is not a torn tail",
                                lastIndex + 1, later.index(), position));
            }
            position += later == null ? RecordHeader.ALIGNMENT_BYTES : later.recordBytes();
            garbageEnd = Math.min(position, window.size());
        }
        return result(garbageEnd == offset ? SegmentEndKind.CLEAN : SegmentEndKind.TORN, garbageEnd, "");
    }

    private static int countLeadingZeros(ByteBuffer bytes) {
        int position = bytes.position();
        while (position + 8 <= bytes.limit() && bytes.getLong(position) == 0) {
            position += 8;
        }
        while (position < bytes.limit() && bytes.get(position) == 0) {
            position++;
        }
        return position - bytes.position();
    }

    private SegmentScanResult result(SegmentEndKind end, long garbageEnd, String reason) {
        return new SegmentScanResult(
                lastIndex, lastTerm, lastStampMillis, lastBatchOffset, offset, garbageEnd, end, reason);
    }
}
