package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that {@code agent/docs/configuration.md} lists every key with the default and description from the code. */
class ConfigurationDocumentTest {
    @Test
    void shouldDocumentEveryKeyAsDefinedInCode() throws Exception {
        List<String> expected = ConfigKeys.all().stream()
                .map(key -> "| `" + key.name() + "` | " + key.defaultShown() + " | " + key.meaning() + " |")
                .toList();
        List<String> written = Files.readAllLines(Path.of("../docs/configuration.md")).stream()
                .filter(line -> line.startsWith("| `") && line.contains("."))
                .toList();
        assertThat(written).containsExactlyElementsOf(expected);
    }
}
