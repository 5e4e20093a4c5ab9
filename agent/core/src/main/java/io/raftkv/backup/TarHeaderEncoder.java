package io.raftkv.backup;

import io.raftkv.util.Check;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * Encodes tar entry headers in the POSIX.1-2001 ustar format (pax, "ustar Interchange Format"), with owner 0. RaftKV's
 * archives use short names ({@link BackupFileEntry}), so a header always fits in one block.
 */
public final class TarHeaderEncoder {
    public static final int BLOCK_BYTES = 512;
    static final int CHECKSUM_OFFSET = 148;
    static final int CHECKSUM_BYTES = 8;

    private static final int NAME_BYTES = 100;
    private static final int MODE_DIRECTORY = 040755;
    private static final int MODE_FILE = 0100644;
    private static final int OWNER = 0;

    private TarHeaderEncoder() {}

    /**
     * Returns a directory's header.
     *
     * @param name must end with a slash
     */
    static byte[] directory(String name, Instant modified) {
        return block(name, MODE_DIRECTORY, 0, modified, '5');
    }

    public static byte[] file(String name, long sizeBytes, Instant modified) {
        return block(name, MODE_FILE, sizeBytes, modified, '0');
    }

    private static byte[] block(String name, int mode, long sizeBytes, Instant modified, char type) {
        byte[] encodedName = name.getBytes(StandardCharsets.US_ASCII);
        Check.argument(encodedName.length <= NAME_BYTES, "a name too long for an archive: %s", name);
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        block.put(encodedName).position(NAME_BYTES);
        putNumber(block, mode, 8);
        putNumber(block, OWNER, 8);
        putNumber(block, OWNER, 8);
        putNumber(block, sizeBytes, 12);
        putNumber(block, modified.getEpochSecond(), 12);
        block.position(CHECKSUM_OFFSET + CHECKSUM_BYTES);
        block.put((byte) type).position(257);
        block.put("ustar\00000".getBytes(StandardCharsets.US_ASCII)).position(329);
        // The device numbers are unused.
        putNumber(block, 0, 8);
        putNumber(block, 0, 8);
        putOctal(block.position(CHECKSUM_OFFSET), checksum(block.array()), CHECKSUM_BYTES - 2);
        block.put((byte) 0).put((byte) ' ');
        return block.array();
    }

    /**
     * Writes a number in octal or, from 8 GiB, in big-endian binary with the top bit set, which GNU tar, BSD tar and
     * Python all read.
     */
    private static void putNumber(ByteBuffer block, long value, int length) {
        if (value >>> 3 * (length - 1) == 0) {
            putOctal(block, value, length - 1);
            block.put((byte) ' ');
        } else {
            block.put((byte) 0x80).position(block.position() + length - 1 - Long.BYTES);
            block.putLong(value);
        }
    }

    private static void putOctal(ByteBuffer block, long value, int digits) {
        for (int shift = 3 * (digits - 1); shift >= 0; shift -= 3) {
            block.put((byte) ('0' + (value >>> shift & 7)));
        }
    }

    /** Returns the sum of all bytes, counting the checksum field as spaces. */
    static long checksum(byte[] block) {
        long sum = 0;
        for (int at = 0; at < BLOCK_BYTES; at++) {
            boolean inChecksumField = at >= CHECKSUM_OFFSET && at < CHECKSUM_OFFSET + CHECKSUM_BYTES;
            sum += inChecksumField ? ' ' : block[at] & 0xff;
        }
        return sum;
    }

    /** Returns the number of zeros needed to pad content of this size to a block boundary. */
    public static int paddingBytes(long sizeBytes) {
        return (int) (-sizeBytes & BLOCK_BYTES - 1);
    }
}
