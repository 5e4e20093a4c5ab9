package io.raftkv.http.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.command.Bytes;
import org.junit.jupiter.api.Test;

final class PercentEncodingTest {
    @Test
    void shouldEncodeEveryByteExceptUnreservedCharacters() {
        for (int value = 0; value < 256; value++) {
            String character = Character.toString(value);
            assertThat(PercentEncoding.encode(Bytes.wrap(new byte[] {(byte) value})))
                    .isEqualTo(character.matches("[A-Za-z0-9._~-]") ? character : "%%%02X".formatted(value));
        }
    }
}
