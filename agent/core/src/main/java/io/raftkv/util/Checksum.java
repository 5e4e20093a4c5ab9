package io.raftkv.util;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * Computes the CRC32C that protects RaftKV's small files and headers. Its text form is eight lowercase
 * hexadecimal digits.
 */
public final class Checksum {
    private Checksum() {}

    public static String of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String of(byte[] bytes) {
        return HexFormat.of().toHexDigits(crc32c(bytes, 0, bytes.length));
    }

    public static int crc32c(byte[] bytes, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }
}
