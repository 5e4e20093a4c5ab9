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

/** What was changed in a file since the last start counts, and what stands above every file still does. */
final class NextStartSettingsTest {
    private static final String KEY = "raft.bootstrap";

    private static Optional<ConfigResponse> running(String value, String source) {
        ReportedSetting setting = new ReportedSetting(KEY, value, source, "somewhere", false);
        return Optional.of(new ConfigResponse("node1", "/etc/raftkv/config.yaml", List.of(setting), List.of()));
    }

    private static Optional<ConfigFile> written(String text) {
        return Optional.of(ConfigFile.read("config.yaml", new StringReader(text)));
    }

    @Test
    void shouldBelieveTheFileAsItStandsNow() {
        NextStartSettings next = new NextStartSettings(running("false", "file"), written("raft:\n  bootstrap: true\n"));

        assertThat(next.value(KEY)).contains("true");
    }

    @Test
    void shouldBelieveEnvironmentAndCommandLineMoreThanTheFile() {
        for (String source : List.of("environment", "flag")) {
            NextStartSettings next =
                    new NextStartSettings(running("false", source), written("raft:\n  bootstrap: true\n"));

            assertThat(next.value(KEY)).as(source).contains("false");
        }
    }

    @Test
    void shouldTakeWhatIsInForceWhereTheFileCannotBeRead() {
        assertThat(new NextStartSettings(running("true", "file"), Optional.empty()).value(KEY))
                .contains("true");
        assertThat(new NextStartSettings(Optional.empty(), Optional.empty()).value(KEY))
                .as("neither is known")
                .isEmpty();
    }

    /** The variable stands on the other machine. */
    @Test
    void shouldNotGuessAVariable() {
        NextStartSettings next = new NextStartSettings(Optional.empty(), written("raft:\n  join_addr: \"${SEED}\"\n"));

        assertThat(next.value("raft.join_addr")).isEmpty();
    }

    @Test
    void shouldTellNoValueFromNotKnown() {
        assertThat(new NextStartSettings(Optional.empty(), written("")).value("raft.join_addr"))
                .contains("");
        assertThat(new NextStartSettings(running(null, "flag"), Optional.empty()).value(KEY))
                .contains("");
    }
}
