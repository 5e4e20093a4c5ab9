package io.raftkv.wal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The 40-byte header of a WAL record. See {@code agent/docs/formats/wal.md}.
 *
 * @param payloadLength the length in bytes, excluding the padding to a multiple of 8
 * @param batchPosition the number of preceding records in the same fsync batch
 * @param typeCode an {@link WalEntryType} code, or {@link #TYPE_SEAL}
 */
record RecordHeader(
        int checksum,
        int payloadLength,
        long term,
        long index,
        long stampMillis,
        int batchPosition,
        int typeCode,
        boolean reservedIsZero) {
    static final int SIZE_BYTES = 40;
    static final int ALIGNMENT_BYTES = 8;
    /** Ends a segment that has a successor. The seal's index is the successor's first index. */
    static final int TYPE_SEAL = 255;

    static final int PAYLOAD_BYTES_MAX = 256 << 20;

    static long recordBytes(int payloadLength) {
        long bytes = (long) SIZE_BYTES + payloadLength;
        return (bytes + ALIGNMENT_BYTES - 1) / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
    }

    long recordBytes() {
        return recordBytes(payloadLength);
    }

    boolean isSeal() {
        return typeCode == TYPE_SEAL;
    }

    /** Returns the first index of the batch that this entry was fsynced with. */
    long batchFirstIndex() {
        return index - batchPosition;
    }

    /**
     * Returns whether the fields are in range. This cheap check rejects most garbage before the checksum is computed.
     */
    boolean isPlausible(long bytesLeft) {
        return payloadLength >= 0
                && payloadLength <= PAYLOAD_BYTES_MAX
                && recordBytes() <= bytesLeft
                && (isSeal() || typeCode >= 1 && typeCode <= WalEntryType.values().length)
                && reservedIsZero
                && term >= 0
                && stampMillis >= 0
                && batchPosition >= 0
                && index > batchPosition;
    }

    /** Decodes a header at the buffer's position, without advancing it. */
    static RecordHeader decode(ByteBuffer bytes) {
        int start = bytes.position();
        int typeAndReserved = bytes.getInt(start + 36);
        return new RecordHeader(
                bytes.getInt(start),
                bytes.getInt(start + 4),
                bytes.getLong(start + 8),
                bytes.getLong(start + 16),
                bytes.getLong(start + 24),
                bytes.getInt(start + 32),
                typeAndReserved >>> 24,
                (typeAndReserved & 0xffffff) == 0);
    }

    /** Appends one record to {@code target}, which must have enough capacity. */
    static void encode(ByteBuffer target, int seed, long offset, WalEntry entry, int batchPosition) {
        encode(
                target,
                seed,
                offset,
                entry.term(),
                entry.index(),
                entry.stampMillis(),
                batchPosition,
                entry.type().code(),
                entry.payload());
    }

    static ByteBuffer encodeSeal(int seed, long offset, long lastTerm, long nextIndex) {
        ByteBuffer target = ByteBuffer.allocate(SIZE_BYTES);
        encode(target, seed, offset, lastTerm, nextIndex, 0, 0, TYPE_SEAL, new byte[0]);
        return target.flip();
    }

    private static void encode(
            ByteBuffer target,
            int seed,
            long offset,
            long term,
            long index,
            long stampMillis,
            int batchPosition,
            int typeCode,
            byte[] payload) {
        int start = target.position();
        target.putInt(0).putInt(payload.length).putLong(term).putLong(index).putLong(stampMillis);
        target.putInt(batchPosition).putInt(typeCode << 24).put(payload);
        while ((target.position() - start) % ALIGNMENT_BYTES != 0) {
            target.put((byte) 0);
        }
        target.putInt(start, checksum(seed, offset, target.duplicate().flip().position(start)));
    }

    /**
     * Computes a CRC32C over the segment's seed, the file offset and the record without its checksum field. A record is
     * therefore invalid at any other offset or in any other segment.
     *
     * @param record read from its position to its limit
     */
    static int checksum(int seed, long offset, ByteBuffer record) {
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(12).putInt(seed).putLong(offset).flip());
        checksum.update(record.duplicate().position(record.position() + 4));
        return (int) checksum.getValue();
    }
}
