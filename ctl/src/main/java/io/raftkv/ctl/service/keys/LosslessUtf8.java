package io.raftkv.ctl.service.keys;

import io.raftkv.util.Check;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Converts between text and UTF-8, rejecting input that cannot be converted losslessly. */
public final class LosslessUtf8 {
    private LosslessUtf8() {}

    /** @throws IllegalArgumentException if the text has an unpaired surrogate, which Java would silently replace */
    public static byte[] encode(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        Check.argument(
                new String(bytes, StandardCharsets.UTF_8).equals(text),
                "a string contains an unpaired surrogate; encode binary data as base64");
        return bytes;
    }

    /** @return empty when the bytes are not valid UTF-8 */
    public static Optional<String> decode(byte[] bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }
}
