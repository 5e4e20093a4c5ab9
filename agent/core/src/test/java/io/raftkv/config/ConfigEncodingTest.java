package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests configuration files and variables with the encodings, quotes and line endings that editors, Windows and Docker
 * produce.
 */
class ConfigEncodingTest {
    private static final Path INPUTS = Path.of("src/test/resources/inputs");
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    @TempDir
    private Path directory;

    @Test
    void shouldReadAConfigurationInUtf16() throws Exception {
        assertThat(load(Map.of(), INPUTS.resolve("14-config-utf16.yaml"))
                        .config()
                        .log()
                        .level())
                .isEqualTo("info");
    }

    @Test
    void shouldReportLineAndEncodingOfNonUtf8Config() {
        Path file = INPUTS.resolve("13-config-cp1252.yaml");
        assertThatThrownBy(() -> load(Map.of(), file)).hasMessageStartingWith(file + ": line 1 is not UTF-8");
    }

    @Test
    void shouldStripQuotesAndLineBreaksFromVariable() throws Exception {
        String[] variable = Files.readString(INPUTS.resolve("07-docker-env-quotes-crlf.env"))
                .replace("\n", "")
                .split("=", 2);
        assertThat(load(Map.of(variable[0], variable[1])).config().storage().dataDir())
                .isEqualTo(Path.of("/srv/raftkv"));
        Path file = Files.writeString(directory.resolve("config.yaml"), "storage: {data_dir: '${DIR}/node1'}\n");
        assertThat(load(Map.of("DIR", variable[1]), file).config().storage().dataDir())
                .isEqualTo(Path.of("/srv/raftkv/node1"));
    }

    /** Version 1.0.0 kept the carriage return in the path. Using the stripped path would ignore the existing data. */
    @Test
    void shouldRefuseToStartIfVersionOneStoredDataUnderUnstrippedPath() throws Exception {
        String written = directory.resolve("data") + "\r";
        Map<String, String> environment = Map.of("RAFTKV_STORAGE__DATA_DIR", written);
        assertThat(load(environment).config().storage().dataDir()).isEqualTo(directory.resolve("data"));

        Files.createDirectory(Path.of(written));

        assertThatThrownBy(() -> load(environment))
                .hasMessageContaining("in " + directory.resolve("data") + "\\r, because it treated quotes")
                .hasMessageEndingWith("move that directory to " + directory.resolve("data"));
    }

    @Test
    void shouldDetectUnstrippedDataPathFromVariableInConfigFile() throws Exception {
        Path file = Files.writeString(directory.resolve("config.yaml"), "storage:\n  data_dir: ${DIR}/node1\n");
        Map<String, String> environment = Map.of("DIR", directory.resolve("data") + "\r");
        load(environment, file);

        Files.createDirectories(directory.resolve("data\r/node1"));

        assertThatThrownBy(() -> load(environment, file))
                .hasMessageStartingWith(file + ":2: storage.data_dir: version 1.0.0 kept the data of this node")
                .hasMessageEndingWith("move that directory to " + directory.resolve("data/node1"));
    }

    /**
     * Version 1.0.0 treated quotes and whitespace as part of the secret. The members derive the cluster token from the
     * secret, so stripping them would break authentication in a mixed-version cluster.
     */
    @ParameterizedTest
    @ValueSource(strings = {"\"" + SECRET + "\"", SECRET + "\r", " " + SECRET})
    void shouldKeepEveryByteOfASecretAndWarn(String secret) throws Exception {
        LoadedConfig loaded = load(Map.of("RAFTKV_JWT_SECRET", secret, "RAFTKV_AUTH__CLUSTER_TOKEN", secret));
        assertThat(loaded.config().auth().jwtSecrets().get(0).value()).isEqualTo(secret);
        assertThat(loaded.config().auth().clusterToken().orElseThrow().value()).isEqualTo(secret);
        assertThat(loaded.warnings())
                .anyMatch(warning -> warning.startsWith("auth.jwt_secret: the quotes"))
                .anyMatch(warning -> warning.startsWith("auth.cluster_token: the quotes"))
                .noneMatch(warning -> warning.contains(SECRET));
    }

    /** A UTF-16 file is decoded and stripped, but a UTF-8 byte order mark stays part of the secret, with a warning. */
    @Test
    void shouldReadSecretFileSavedOnWindows() throws Exception {
        Path file = Files.write(
                directory.resolve("secret"), ("\uFEFF\"" + SECRET + "\"\r\n").getBytes(StandardCharsets.UTF_16LE));
        LoadedConfig loaded = load(Map.of("RAFTKV_JWT_SECRET_FILE", file.toString()));
        assertThat(loaded.config().auth().jwtSecrets().get(0).value()).isEqualTo(SECRET);
        assertThat(loaded.warnings()).noneMatch(warning -> warning.startsWith("auth.jwt_secret"));
        Files.writeString(file, "\uFEFF" + SECRET + "\r\n");
        loaded = load(Map.of("RAFTKV_JWT_SECRET_FILE", file.toString()));
        assertThat(loaded.config().auth().jwtSecrets().get(0).value()).isEqualTo("\uFEFF" + SECRET);
        assertThat(loaded.warnings()).anyMatch(warning -> warning.startsWith("auth.jwt_secret"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"log:\n  level:_info", "log:_\n  level: info", "log:\n__level: info", "log:\n  level: info_"})
    void shouldReportNoBreakSpace(String text) throws Exception {
        Path file = Files.writeString(directory.resolve("config.yaml"), text.replace('_', '\u00A0'));

        assertThatThrownBy(() -> load(Map.of(), file)).hasMessageContaining("U+00A0 NO-BREAK SPACE");
    }

    @Test
    void shouldNotPrintASecretThatWasGivenAsAFileName() {
        assertThatThrownBy(() -> load(Map.of("RAFTKV_JWT_SECRET_FILE", SECRET)))
                .hasMessageContaining("may be the secret itself")
                .hasMessageNotContaining(SECRET);
    }

    @Test
    void shouldReadAnEnvironmentFileWithALatin1Comment() throws Exception {
        Files.writeString(directory.resolve("raftkv.env"), "# geprüft\nA=1\n", StandardCharsets.ISO_8859_1);

        assertThat(EnvironmentFileReader.serviceEnvironment(Optional.of(directory.resolve("config.yaml")), Map.of()))
                .containsEntry("A", "1");
    }

    private static LoadedConfig load(Map<String, String> environment, Path... file) throws InvalidConfigException {
        Optional<Path> given = file.length == 0 ? Optional.empty() : Optional.of(file[0]);
        return ConfigLoader.load(new ConfigSources(Map.of(), environment, given), new TestHost());
    }
}
