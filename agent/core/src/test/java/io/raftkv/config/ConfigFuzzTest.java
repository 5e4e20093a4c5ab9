package io.raftkv.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.campaign.Fuzzer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fuzzes the configuration file, the environment file and their values. */
@Tag("seeded")
final class ConfigFuzzTest {
    private static final String CONFIGURATION = """
            server:
              http_addr: "127.0.0.1:8080"
              advertise_http: http://127.0.0.1:8080
              idle_timeout: 1m15s
            storage: {data_dir: "${DATA}/raftkv", reserve: 1.5GiB, snapshot_every: 10000}
            raft:
              enabled: true
              node_id: node1
              raft_addr: 127.0.0.1:7000
              join_addr: ["http://127.0.0.2:8080", "http://[::1]:8080"]
            limits:
              memory: auto # a comment
              rate_limit: 100
            """;

    @TempDir
    private Path directory;

    @Test
    void shouldLoadOrRejectConfigurations() throws Exception {
        Fuzzer.of("configurations", 500, CONFIGURATION).run(InvalidConfigException.class, yaml -> {
            Path file = Files.write(directory.resolve("config.yaml"), yaml);
            ConfigLoader.load(
                    new ConfigSources(Map.of(), Map.of("DATA", "/var/lib"), Optional.of(file)), new TestHost());
        });
    }

    @Test
    void shouldReadEnvironmentFiles() throws Exception {
        Optional<Path> configuration = Optional.of(directory.resolve("config.yaml"));
        Fuzzer.of("environment files", 300, "# a comment\nexport A=1\nRAFTKV_B=\"b c\" # d\nC='$(e)'\n")
                .run(IOException.class, text -> {
                    Files.write(directory.resolve("raftkv.env"), text);
                    EnvironmentFileReader.serviceEnvironment(configuration, Map.of());
                    EnvironmentFileReader.mistakes(configuration, Map.of());
                });
    }

    @Test
    void shouldParseOrRejectValues() throws Exception {
        Fuzzer.of("durations", 1000, "1d2h30m", "250 ms")
                .runText(
                        IllegalArgumentException.class,
                        text -> assertThat(ValueParsers.duration(text).isNegative())
                                .isFalse());
        Fuzzer.of("sizes", 1000, "1.5GiB", "20 MB")
                .runText(
                        IllegalArgumentException.class,
                        text -> assertThat(ValueParsers.sizeBytes(text)).isNotNegative());
        Fuzzer.of("host names", 500, "node-1.example.org")
                .runText(IllegalArgumentException.class, ValueParsers::dnsName);
    }
}
