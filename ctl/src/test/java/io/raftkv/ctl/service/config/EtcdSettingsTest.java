package io.raftkv.ctl.service.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.config.ConfigFile;
import java.io.StringReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EtcdSettingsTest {
    @ParameterizedTest
    @CsvSource({":8080, :2479", "node4:8080, node4:2479", "[::1]:8080, [::1]:2479"})
    void shouldKeepThePortButNotTheHostOfACopiedConfiguration(String httpAddress, String expected) {
        String text = "etcd:\n  addr: node1:2479\n  advertise_url: https://node1:2479\n";

        ConfigFile moved = read(ConfigEdit.apply("copy", text, EtcdSettings.forAnotherHost(read(text), httpAddress)));

        assertThat(moved.value(EtcdSettings.ADDR)).contains(expected);
        assertThat(moved.value(EtcdSettings.ADVERTISE_URL)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1:2379", "[::1]:2379", ":2379", "0.0.0.0:2379"})
    void shouldNotMoveAPortWhoseAddressIsValidOnEveryHost(String address) {
        String text = "etcd:\n  addr: '" + address + "'\n";

        ConfigFile moved = read(ConfigEdit.apply("copy", text, EtcdSettings.forAnotherHost(read(text), "node4:8080")));

        assertThat(moved.value(EtcdSettings.ADDR)).contains(address);
    }

    @Test
    void shouldAddNoSettingToAConfigurationWithoutThePort() {
        assertThat(EtcdSettings.forAnotherHost(read(""), ":8080")).isEmpty();
    }

    private static ConfigFile read(String text) {
        return ConfigFile.read("config.yaml", new StringReader(text));
    }
}
