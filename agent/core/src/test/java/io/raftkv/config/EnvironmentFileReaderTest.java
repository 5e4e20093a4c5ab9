package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EnvironmentFileReaderTest {

    @TempDir
    private Path directory;

    private Optional<Path> configurationNextTo(String environmentFile) throws IOException {
        Files.writeString(directory.resolve("raftkv.env"), environmentFile);
        return Optional.of(directory.resolve("config.yaml"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"A=b c", "  A = b c \r\n", "A=\"b c\"", "A='b c'", "A=b \\\nc", "A=old\n# A=x\n; A=y\nA=b c"})
    void shouldParseTheFileAsSystemdDoes(String text) throws IOException {
        Optional<Path> configuration = configurationNextTo(text);

        assertThat(EnvironmentFileReader.serviceEnvironment(configuration, Map.of()))
                .isEqualTo(Map.of("A", "b c"));
        assertThat(EnvironmentFileReader.mistakes(configuration, Map.of())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "export RAFTKV_JWT_SECRET=hidden | remove the word",
                "RAFTKV_JWT_SECRET=hidden # since May | part of the value",
                "RAFTKV_JWT_SECRET=\"hidden\" # since May | part of the value",
                "RAFTKV_JWT_SECRET=$(cat hidden) | does not expand",
                "\uFEFFRAFTKV_JWT_SECRET=hidden | byte order mark"
            })
    void shouldExplainShellSyntaxWithoutQuotingTheValue(String line, String explanation) throws IOException {
        assertThat(EnvironmentFileReader.mistakes(configurationNextTo("\n" + line), Map.of()))
                .singleElement()
                .asString()
                .contains("raftkv.env:2", explanation)
                .doesNotContain("hidden");
    }
}
