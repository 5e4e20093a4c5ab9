package io.raftkv.http.codec;

import io.raftkv.command.Bytes;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Converts between arbitrary bytes and percent-encoded text (RFC 3986, section 2.1). Every byte value is allowed. */
public final class PercentEncoding {

    private static final char REPLACEMENT = '\uFFFD';

    private PercentEncoding() {}

    /**
     * @param plusIsSpace as in query strings (URL Standard, section 5.1)
     * @throws IllegalArgumentException if a percent sign is not followed by two hexadecimal digits, or the text was not
     *     UTF-8 when it was received
     */
    public static Bytes decode(String text, int start, int end, boolean plusIsSpace) {
        byte[] bytes = new byte[end - start];
        int length = 0;
        int i = start;
        while (i < end) {
            char c = text.charAt(i);
            if (c == '%') {
                if (i + 2 >= end) {
                    throw new IllegalArgumentException("% is not followed by two hexadecimal digits");
                }
                bytes[length++] = (byte) (digit(text.charAt(i + 1)) << 4 | digit(text.charAt(i + 2)));
                i += 3;
            } else if (c < 0x80) {
                bytes[length++] = (byte) (c == '+' && plusIsSpace ? ' ' : c);
                i++;
            } else {
                // Rare case: unencoded UTF-8. Invalid bytes have already become replacement characters.
                int codePoint = text.codePointAt(i);
                if (codePoint == REPLACEMENT || Character.isSurrogate(c) && Character.charCount(codePoint) == 1) {
                    throw new IllegalArgumentException("bytes that are not UTF-8 must be percent-encoded");
                }
                byte[] encoded = Bytes.utf8(Character.toString(codePoint)).unsafeArray();
                bytes = bytes.length > end - start
                        ? bytes
                        : Arrays.copyOf(bytes, 3 * bytes.length); // at most 3 per char
                System.arraycopy(encoded, 0, bytes, length, encoded.length);
                length += encoded.length;
                i += Character.charCount(codePoint);
            }
        }
        return Bytes.wrap(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
    }

    /** Percent-encodes every byte except unreserved characters (RFC 3986, section 2.3). */
    public static String encode(Bytes bytes) {
        // ISO 8859-1 maps each byte to one character. URLEncoder writes forms, which differ in three characters.
        return URLEncoder.encode(
                        new String(bytes.unsafeArray(), StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    private static int digit(char c) {
        int digit = c < 0x80 ? Character.digit(c, 16) : -1;
        if (digit < 0) {
            throw new IllegalArgumentException("% is not followed by two hexadecimal digits");
        }
        return digit;
    }
}
