package io.raftkv.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TokenSecretFormatTest {
    /** A secret consists of a prefix, 30 random characters (here zeros) and a six-character checksum. */
    private static final String SECRET = "raftkv_0000000000000000000000000000002C8GjS";

    @Test
    void shouldUseFormatThatSecretScannersRecognize() {
        assertThat(TokenSecretFormat.of("0".repeat(30))).isEqualTo(SECRET);
        assertThat(TokenSecretFormat.hash(SECRET))
                .startsWith("79f66d9caa2895f0")
                .endsWith("ad083188");
        assertThat(TokenSecretFormat.random())
                .matches("raftkv_[0-9A-Za-z]{36}")
                .isNotEqualTo(TokenSecretFormat.random());
    }

    @Test
    void shouldDetectEveryTruncationAndMistypedCharacter() {
        assertThat(TokenSecretFormat.hasValidChecksum(SECRET)).isTrue();
        for (int i = 0; i < SECRET.length(); i++) {
            assertThat(TokenSecretFormat.hasValidChecksum(SECRET.substring(0, i)))
                    .isFalse();
            assertThat(TokenSecretFormat.hasValidChecksum(SECRET.substring(0, i) + "x" + SECRET.substring(i + 1)))
                    .isFalse();
        }
    }
}
