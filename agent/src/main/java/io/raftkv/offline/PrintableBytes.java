package io.raftkv.offline;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * A key or value encoded for display.
 *
 * @param data the bytes as text, or as base64 if they are not valid UTF-8
 * @param encoding {@code utf8} or {@code base64}
 */
record PrintableBytes(String data, String encoding) {
    static PrintableBytes of(Bytes bytes) {
        return isUtf8(bytes)
                ? new PrintableBytes(bytes.toUtf8(), "utf8")
                : new PrintableBytes(Base64.getEncoder().encodeToString(bytes.unsafeArray()), "base64");
    }

    static String spaceName(KeyNamespace keyNamespace) {
        return keyNamespace == KeyNamespace.DATA ? "data" : "system";
    }

    /** Returns a single line with control characters escaped, which is safe to print to a terminal. */
    String text() {
        if (encoding.equals("base64")) {
            return "base64:" + data;
        }
        StringBuilder line = new StringBuilder();
        data.codePoints().forEach(point -> {
            if (Character.isISOControl(point)) {
                line.append(String.format("\\u%04x", point));
            } else {
                line.appendCodePoint(point);
            }
        });
        return line.toString();
    }

    private static boolean isUtf8(Bytes bytes) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.unsafeArray()));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }
}
