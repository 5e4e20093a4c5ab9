package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Checks that {@code packaging/config/config.yaml} shows every default and is a valid configuration. */
class PackagedConfigurationTest {
    private static final Path FILE = Path.of("../../packaging/config/config.yaml");
    /** These keys cannot be set while their section is disabled, so the file has them only in comments. */
    private static final Set<ConfigKey<?>> ONLY_WHEN_ENABLED =
            Set.of(ConfigKeys.TLS_PLAIN, ConfigKeys.RAFT_TLS_PLAIN, ConfigKeys.AUTH_ANONYMOUS);

    @Test
    void shouldMatchEveryDefaultInCode() throws Exception {
        Map<String, String> expected = new TreeMap<>();
        ConfigKeys.all().stream()
                .filter(key -> !key.defaultText().isEmpty())
                .filter(key -> !ONLY_WHEN_ENABLED.contains(key))
                .forEach(key -> expected.put(key.name(), key.defaultText()));

        Map<String, String> shown = new TreeMap<>();
        flatten("", new Yaml().load(Files.readString(FILE)), shown);

        assertThat(shown).isEqualTo(expected);
    }

    @Test
    void shouldBeValidUnmodified(@TempDir Path data) throws Exception {
        Map<String, String> writable = Map.of("storage.data_dir", data.toString());
        LoadedConfig loaded =
                ConfigLoader.load(new ConfigSources(writable, Map.of(), Optional.of(FILE)), new TestHost());

        assertThat(loaded.warnings())
                .singleElement()
                .asString()
                .contains("server.http_addr listens only on loopback", "runbook show access", "0.0.0.0:8080");
    }

    @SuppressWarnings("unchecked")
    private static void flatten(String prefix, Map<String, Object> section, Map<String, String> into) {
        section.forEach((name, value) -> {
            if (value instanceof Map<?, ?> nested) {
                flatten(prefix + name + ".", (Map<String, Object>) nested, into);
            } else {
                into.put(prefix + name, String.valueOf(value));
            }
        });
    }
}
