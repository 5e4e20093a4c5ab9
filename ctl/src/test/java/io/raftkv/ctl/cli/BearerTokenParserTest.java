package io.raftkv.ctl.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.access.TokenSecretFormat;
import io.raftkv.ctl.testing.CtlRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BearerTokenParserTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "x.y.z",
                "x.y.z\r\n",
                " 'x.y.z' \r",
                "\"x.y.z\"",
                "Bearer x.y.z",
                "\"bearer  x.y.z\"\r\n",
                "Authorization: Bearer x.y.z"
            })
    void shouldExtractBareToken(String text) {
        assertThat(BearerTokenParser.parse(text)).hasValue("x.y.z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "''", "\"x.y.z", "x y", "x\ny", "größe"})
    void shouldRejectTextThatIsNotASingleToken(String text) {
        assertThat(BearerTokenParser.parse(text)).isEmpty();
    }

    @Test
    void shouldNotPrintASecretThatIsGivenAsAPath(@TempDir Path home) {
        for (String secret : List.of(TokenSecretFormat.random(), "eyJhbGciOiJIUzI1NiJ9.e30.c2lnbmF0dXJl")) {
            CtlRun run = CtlRun.with(home)
                    .endpoints("127.0.0.1:1")
                    .environment("RAFTKVCTL_TOKEN_FILE", secret)
                    .run("kv", "get", "k");

            assertThat(run.err()).contains("looks like a token").doesNotContain(secret);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TOKEN=x.y.z", "# billing\nexport RAFTKVCTL_TOKEN=\"x.y.z\"\n"})
    void shouldRejectVariableAssignmentWithoutPrintingIt(String text) {
        assertThatThrownBy(() -> BearerTokenParser.parse(text, "the file"))
                .hasMessageContaining("NAME=VALUE")
                .hasMessageNotContaining("x.y.z");
        assertThat(BearerTokenParser.parse("cGFkZA==\n", "the file")).isEqualTo("cGFkZA==");
    }

    @Test
    void shouldReadATokenFile() throws Exception {
        Path file = Path.of(BearerTokenParserTest.class
                .getResource("/inputs/16-token-bearer.txt")
                .toURI());

        assertThat(GlobalOptions.readToken(file)).isEqualTo("x.y.z");
    }
}
