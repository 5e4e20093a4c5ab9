package io.raftkv.ctl.feature.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.config.ConfigFile;
import io.raftkv.ctl.service.config.NodeStartupConfig.NextStartSettings;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests how the settings for a node's next start are determined. Edits to the configuration file count, but environment
 * variables and flags still take precedence over the file.
 */
final class NextStartSettingsTest {
    private static final String KEY = "raft.bootstrap";

    private static Optional<ConfigResponse> running(String value, String source) {
        ReportedSetting setting = new ReportedSetting(KEY, value, source, "somewhere", false);
        return Optional.of(new ConfigResponse("node1", "/etc/raftkv/config.yaml", List.of(setting), List.of()));
    }

    private static Optional<ConfigFile> configFile(String text) {
        return Optional.of(ConfigFile.read("config.yaml", new StringReader(text)));
    }

    @Test
    void shouldPreferCurrentFileToValueLoadedAtStartup() {
        NextStartSettings next =
                new NextStartSettings(running("false", "file"), configFile("raft:\n  bootstrap: true\n"));

        assertThat(next.value(KEY)).contains("true");
    }

    @Test
    void shouldPreferEnvironmentAndFlagsToFile() {
        for (String source : List.of("environment", "flag")) {
            NextStartSettings next =
                    new NextStartSettings(running("false", source), configFile("raft:\n  bootstrap: true\n"));

            assertThat(next.value(KEY)).as(source).contains("false");
        }
    }

    @Test
    void shouldUseActiveValueWhenFileIsUnreadable() {
        assertThat(new NextStartSettings(running("true", "file"), Optional.empty()).value(KEY))
                .contains("true");
        assertThat(new NextStartSettings(Optional.empty(), Optional.empty()).value(KEY))
                .as("neither the running configuration nor the file is known")
                .isEmpty();
    }

    /** The environment variable is defined on the node's host, so its value is unknown here. */
    @Test
    void shouldTreatValueWithEnvironmentVariableAsUnknown() {
        NextStartSettings next =
                new NextStartSettings(Optional.empty(), configFile("raft:\n  join_addr: \"${SEED}\"\n"));

        assertThat(next.value("raft.join_addr")).isEmpty();
    }

    @Test
    void shouldDistinguishUnsetValueFromUnknownValue() {
        assertThat(new NextStartSettings(Optional.empty(), configFile("")).value("raft.join_addr"))
                .contains("");
        assertThat(new NextStartSettings(running(null, "flag"), Optional.empty()).value(KEY))
                .contains("");
    }
}
