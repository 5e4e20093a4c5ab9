package io.raftkv.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TokenSecretFormatTest {
    private static final String OF_ZEROS = "raftkv_0000000000000000000000000000002C8GjS";

    @Test
    void shouldUseFormatThatSecretScannersRecognize() {
        assertThat(TokenSecretFormat.of("0".repeat(30))).isEqualTo(OF_ZEROS);
        assertThat(TokenSecretFormat.hash(OF_ZEROS))
                .startsWith("79f66d9caa2895f0")
                .endsWith("ad083188");
        assertThat(TokenSecretFormat.random())
                .matches("raftkv_[0-9A-Za-z]{36}")
                .isNotEqualTo(TokenSecretFormat.random());
    }

    @Test
    void shouldDetectEveryTruncationAndMistypedCharacter() {
        assertThat(TokenSecretFormat.hasValidChecksum(OF_ZEROS)).isTrue();
        for (int i = 0; i < OF_ZEROS.length(); i++) {
            assertThat(TokenSecretFormat.hasValidChecksum(OF_ZEROS.substring(0, i)))
                    .isFalse();
            assertThat(TokenSecretFormat.hasValidChecksum(OF_ZEROS.substring(0, i) + "x" + OF_ZEROS.substring(i + 1)))
                    .isFalse();
        }
    }
}
