package io.raftkv.ctl.base.output;

import io.raftkv.campaign.Fuzzer;
import io.raftkv.ctl.base.client.Endpoint;
import io.raftkv.ctl.base.context.ContextStore;
import io.raftkv.ctl.base.context.RepositoryAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fuzzes the values of options, and the context file. */
@Tag("seeded")
final class UserInputFuzzTest {
    private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");
    private static final String CONTEXTS = """
            apiVersion: raftkvctl/v1
            current_context: prod
            contexts:
            - name: prod
              cluster_id: 7f3a0000-0000-4000-8000-000000000001
              endpoints: ["http://node1:8080"]
              token_file: '/etc/token'
              protected: true
              nodes:
              - {id: node1, http: "http://node1:8080", ssh: ops@node1, data_dir: /var/lib/raftkv}
            """;

    @Test
    void shouldParseOrRejectDurationsAndSizes() throws Exception {
        Fuzzer.of("durations", 1000, "2w3d", "1h30m", "7 days")
                .runText(IllegalArgumentException.class, HumanDuration::parse);
        Fuzzer.of("sizes", 1000, "1.5GiB", "20 MB").runText(IllegalArgumentException.class, HumanSize::parse);
    }

    @Test
    void shouldParseOrRejectTimes() throws Exception {
        ZoneId zone = ZoneId.of("Europe/Berlin");
        Fuzzer.of("times", 2000, "2026-01-02T03:04:05+01:00", "2026-01-02 03:04", "2026-01-02", "2h ago", "7d", "09:30")
                .runText(CtlException.class, time -> {
                    TimeRange.start(time, NOW, zone);
                    TimeRange.parse(null, time, Duration.ofHours(1), NOW, zone);
                });
    }

    @Test
    void shouldParseOrRejectTimeZoneRules() throws Exception {
        Fuzzer.of("time zone rules", 1000, "CET-1CEST,M3.5.0,M10.5.0/3", "<+03>-3:30ABC,J60,300")
                .runText(DateTimeException.class, PosixZoneRule::parse);
    }

    @Test
    void shouldParseOrRejectAddresses() throws Exception {
        Fuzzer.of("endpoints", 1000, "https://node1:8080/", "[::1]:80").runText(CtlException.class, Endpoint::parse);
        Fuzzer.of("repositories", 1000, "s3://bucket/a?region=eu&ca_file=/my%20ca", "file:///srv/a%20b")
                .runText(IllegalArgumentException.class, address -> new RepositoryAddress(address).settings());
    }

    @Test
    void shouldLoadOrRejectContextFiles(@TempDir Path home) throws Exception {
        Fuzzer.of("context files", 500, CONTEXTS)
                .run(
                        CtlException.class,
                        yaml -> ContextStore.open(Optional.of(Files.write(home.resolve("config.yaml"), yaml)), Map.of())
                                .current());
    }
}
