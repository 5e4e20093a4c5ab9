package io.raftkv.http.endpoint;

import io.raftkv.command.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Encodes bytes for JSON: as text if they are valid UTF-8, otherwise as Base64 (RFC 4648, section 4). */
final class TextOrBase64Codec {
    static final String UTF8 = "utf8";
    static final String BASE64 = "base64";

    private TextOrBase64Codec() {}

    /** Decodes the bytes, or returns empty if they are not valid UTF-8. */
    static Optional<String> text(Bytes bytes) {
        byte[] array = bytes.unsafeArray();
        for (byte b : array) {
            if (b < 0) {
                return decodeUtf8(array);
            }
        }
        return Optional.of(new String(array, StandardCharsets.ISO_8859_1));
    }

    private static Optional<String> decodeUtf8(byte[] array) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(array))
                    .toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /**
     * Encodes text as UTF-8. Rejects unpaired surrogates, which JSON allows and which would otherwise become question
     * marks.
     */
    private static Bytes encodeUtf8(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                if (Character.charCount(text.codePointAt(i)) == 1) {
                    throw new IllegalArgumentException("utf8 cannot encode an unpaired surrogate");
                }
                i++;
            }
        }
        return Bytes.utf8(text);
    }

    static String base64(Bytes bytes) {
        return Base64.getEncoder().encodeToString(bytes.unsafeArray());
    }

    /**
     * @param encoding {@code utf8}, {@code base64}, or {@code null} for {@code utf8}
     * @throws IllegalArgumentException if the encoding is unknown or the text is invalid for it
     */
    static Bytes bytes(String text, String encoding) {
        if (encoding == null || encoding.replace("-", "").equalsIgnoreCase(UTF8)) {
            return encodeUtf8(text);
        }
        if (!encoding.equalsIgnoreCase(BASE64)) {
            throw new IllegalArgumentException("must be utf8 or base64");
        }
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("is not valid Base64", e);
        }
    }
}
