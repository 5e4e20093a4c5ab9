package io.raftkv.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the route contracts against a real Consul 1.7, to show that they describe Consul's behavior. */
@Tag("release-programs")
final class ReferenceConsulIT implements RoutesContract, ExpiryContract {
    private static final String CONFIG = """
            node_name = "node1"
            bind_addr = "127.0.0.1"
            client_addr = "127.0.0.1"
            disable_update_check = true
            session_ttl_min = "1s"
            connect { enabled = false }
            ports { http = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1, grpc = -1 }
            acl { enabled = true, default_policy = "deny", tokens { master = "%s" } }
            """;

    private static Process consul;
    private static ConsulClient admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path binary = Path.of(
                System.getProperty("raftkv.programs", System.getProperty("user.home") + "/.cache/raftkv/programs/bin"),
                "consul");
        assertThat(binary).as("Consul; see .github/DEVELOPMENT.md").isExecutable();
        admin = new ConsulClient(FreePorts.next(), UUID.randomUUID().toString(), (request, response) -> {});
        Path config = Files.writeString(
                directory.resolve("consul.hcl"),
                CONFIG.formatted(admin.port(), FreePorts.next(), FreePorts.next(), admin.token()));
        Path log = Path.of("target/reference-consul.log").toAbsolutePath();
        ProcessBuilder builder = new ProcessBuilder(binary.toString(), "agent", "-dev", "-config-file=" + config);
        builder.environment().put("CHECKPOINT_DISABLE", "1");
        consul = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        Await.that(
                "Consul accepts sessions, see " + log,
                Duration.ofSeconds(30),
                () -> admin.send("PUT /v1/session/create", "").status() == 200);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (consul != null) {
            consul.destroyForcibly().waitFor();
        }
    }

    @Override
    public ConsulClient client() {
        return admin;
    }

    @Override
    public ConsulClient clientFor(String prefix) {
        String rules = "key \"%s\" { policy = \"write\" } session \"\" { policy = \"write\" }".formatted(prefix);
        return admin.withToken(admin.expect(200, "PUT /v1/acl/create", Json.text(Map.of("Rules", rules)))
                .json()
                .get("ID")
                .asText());
    }

    @Override
    public <T> T raftKvOrConsul(T raftkv, T reference) {
        return reference;
    }
}
