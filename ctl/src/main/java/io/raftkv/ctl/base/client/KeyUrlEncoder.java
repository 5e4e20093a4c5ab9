package io.raftkv.ctl.base.client;

import java.nio.charset.StandardCharsets;

/** Encodes keys for URLs, percent-encoding any byte that could be misinterpreted in transit. */
final class KeyUrlEncoder {
    private static final String SAFE_CHARS = "-_~!$&'()*+,;=:@";

    private KeyUrlEncoder() {}

    /**
     * Returns a key's URL path. Slashes are kept, but "." and ".." segments are encoded so that proxies do not resolve
     * them.
     */
    static String encodePath(byte[] key) {
        StringBuilder path = new StringBuilder("/keys/");
        int segmentStart = 0;
        for (int i = 0; i <= key.length; i++) {
            if (i == key.length || key[i] == '/') {
                appendSegment(path, key, segmentStart, i);
                if (i < key.length) {
                    path.append('/');
                }
                segmentStart = i + 1;
            }
        }
        return path.toString();
    }

    private static void appendSegment(StringBuilder path, byte[] key, int from, int to) {
        boolean onlyDots = to - from <= 2;
        for (int i = from; i < to; i++) {
            onlyDots &= key[i] == '.';
        }
        for (int i = from; i < to; i++) {
            append(path, key[i], SAFE_CHARS + (onlyDots ? "" : "."));
        }
    }

    /** Encodes a query parameter's value. */
    static String encodeQuery(String text) {
        StringBuilder encoded = new StringBuilder();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            append(encoded, each, "-_.~/");
        }
        return encoded.toString();
    }

    private static void append(StringBuilder out, byte value, String safeChars) {
        char character = (char) (value & 0xff);
        boolean alphanumeric = (character >= 'a' && character <= 'z')
                || (character >= 'A' && character <= 'Z')
                || (character >= '0' && character <= '9');
        if (alphanumeric || safeChars.indexOf(character) >= 0) {
            out.append(character);
        } else {
            out.append('%')
                    .append(Character.toUpperCase(Character.forDigit(character >> 4, 16)))
                    .append(Character.toUpperCase(Character.forDigit(character & 0xf, 16)));
        }
    }
}
