package io.raftkv.wal;

import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The 80-byte header of a WAL segment. See {@code agent/docs/formats/wal.md}.
 *
 * @param startsOver whether all segments with a lower sequence number are obsolete; set by {@link Wal#reset}
 * @param sequence the segment number, counted from 1 without gaps
 * @param termBefore the term of the entry at {@code firstIndex - 1}, or 0 if there is none or it is unknown
 */
public record SegmentHeader(
        boolean startsOver, UUID clusterId, long epoch, long sequence, long firstIndex, long termBefore) {
    static final int SIZE_BYTES = 80;
    static final int FORMAT_VERSION = 1;
    /** Field offsets, also reported as the locations of defects. */
    static final int CLUSTER_ID_OFFSET = 16;

    static final int EPOCH_OFFSET = 32;
    static final int SEQUENCE_OFFSET = 40;
    static final int FIRST_INDEX_OFFSET = 48;
    static final int TERM_BEFORE_OFFSET = 56;

    private static final long MAGIC = 0x524146544b56574cL; // "RAFTKVWL"
    private static final int FLAG_STARTS_OVER = 1;
    private static final int GROUP = 0;
    private static final int CHECKSUM_OFFSET = 76;

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(SIZE_BYTES);
        bytes.putLong(MAGIC).putInt(FORMAT_VERSION).putInt(startsOver ? FLAG_STARTS_OVER : 0);
        bytes.putLong(clusterId.getMostSignificantBits()).putLong(clusterId.getLeastSignificantBits());
        bytes.putLong(epoch).putLong(sequence).putLong(firstIndex).putLong(termBefore);
        bytes.putInt(GROUP).putLong(0);
        bytes.putInt(checksum(bytes));
        return bytes.flip();
    }

    /** Returns the seed for this segment's record checksums, which makes the records invalid in any other segment. */
    int seed() {
        return encode().getInt(CHECKSUM_OFFSET);
    }

    /**
     * Decodes and validates a header.
     *
     * @param bytes at least {@link #SIZE_BYTES} bytes, read at absolute positions from 0
     * @throws MalformedHeaderException if the header is invalid or has an unsupported version
     */
    static SegmentHeader decode(ByteBuffer bytes) throws MalformedHeaderException {
        if (bytes.limit() < SIZE_BYTES) {
            throw new MalformedHeaderException(0, "the header ends after " + bytes.limit() + " bytes");
        }
        if (bytes.getLong(0) != MAGIC) {
            throw new MalformedHeaderException(0, "this is not a RaftKV log segment");
        }
        if (bytes.getInt(CHECKSUM_OFFSET) != checksum(bytes)) {
            throw new MalformedHeaderException(CHECKSUM_OFFSET, "the checksum of the header does not match");
        }
        if (bytes.getInt(8) != FORMAT_VERSION) {
            throw new MalformedHeaderException(
                    8, "format version " + bytes.getInt(8) + ", but this binary reads " + FORMAT_VERSION);
        }
        UUID clusterId = new UUID(bytes.getLong(CLUSTER_ID_OFFSET), bytes.getLong(CLUSTER_ID_OFFSET + 8));
        return new SegmentHeader(
                (bytes.getInt(12) & FLAG_STARTS_OVER) != 0,
                clusterId,
                bytes.getLong(EPOCH_OFFSET),
                bytes.getLong(SEQUENCE_OFFSET),
                bytes.getLong(FIRST_INDEX_OFFSET),
                bytes.getLong(TERM_BEFORE_OFFSET));
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.duplicate().position(0).limit(CHECKSUM_OFFSET));
        return (int) checksum.getValue();
    }
}
