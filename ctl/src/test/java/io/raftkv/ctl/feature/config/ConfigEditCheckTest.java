package io.raftkv.ctl.feature.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.node.ConfigResponse;
import io.raftkv.api.node.ReportedSetting;
import io.raftkv.ctl.service.config.ConfigEdit;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigEditCheckTest {
    /**
     * An edit is in effect only if the running agent and its file both have the requested value. An empty cell means
     * that the file lacks the key, or that the edit unsets it.
     */
    @ParameterizedTest
    @CsvSource({
        "5, file, 5, 5, true",
        "5, file, 5, 6, false",
        "5, file, 6, 6, false",
        "5, file, 6, 5, false",
        "5, environment, 6, 6, false",
        "10000, default, , 10000, true",
        "10000, default, , ${SIZE}, false",
        "10000, file, ${SIZE}, 10000, false",
        "10000, default, , , true",
        "10000, file, 10000, , false",
        "5, file, , , false"
    })
    void shouldRequireBothTheActiveSettingAndTheFile(
            String active, String source, String inFile, String requested, boolean inEffect) {
        ReportedSetting setting = new ReportedSetting("cache.max_size", active, source, "", false);
        ConfigResponse running = new ConfigResponse("node1", "config.yaml", List.of(setting), List.of());
        String text = inFile == null ? "" : "cache:\n  max_size: " + inFile + "\n";

        assertThat(new ConfigEditCheck(running, text).isInEffect(List.of(new ConfigEdit(setting.key(), requested))))
                .isEqualTo(inEffect);
    }
}
