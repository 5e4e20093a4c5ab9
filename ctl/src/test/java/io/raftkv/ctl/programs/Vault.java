package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs one Vault server and calls its HTTP API. */
final class Vault {
    static final Guide GUIDE = Guide.forProgram("vault");

    /** Prevents Vault's built-in drivers from probing for a cloud or starting a D-Bus daemon. */
    private static final Map<String, String> NO_PROBES = Map.of(
            "AWS_EC2_METADATA_DISABLED", "true",
            "SNOWFLAKE_DISABLE_PLATFORM_DETECTION", "true",
            "DBUS_SESSION_BUS_ADDRESS", "disabled:");

    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final String SERVER_SETTINGS = """
            disable_mlock = true
            cluster_addr = "https://%2$s"
            listener "tcp" {
              address = "%1$s"
              cluster_address = "%2$s"
              tls_disable = true
            }
            """;

    private final ProgramHost host;
    private final String address = ProgramHost.freeAddress();
    private final RunningProgram process;
    private String unsealKey;
    private String rootToken = "";

    private Vault(ProgramHost host, ConsulEndpoint endpoint) throws Exception {
        this.host = host;
        Map<String, String> replacements = new HashMap<>(endpoint.replacements());
        replacements.put("https://vault1:8200", "http://" + address);
        String config = host.write(
                "vault.hcl",
                GUIDE.block("hcl", replacements) + SERVER_SETTINGS.formatted(address, ProgramHost.freeAddress()));
        process = host.start(NO_PROBES, InstalledPrograms.command("vault"), "server", "-config=" + config);
        process.awaitOutput("Vault server started");
    }

    /** Starts the first server on empty storage, and mounts a secrets engine. */
    static Vault initialize(ProgramHost host, ConsulEndpoint endpoint) throws Exception {
        Vault vault = new Vault(host, endpoint);
        JsonNode keys = vault.put("sys/init", Map.of("secret_shares", 1, "secret_threshold", 1));
        vault.unseal(keys.at("/keys/0").asText(), keys.path("root_token").asText());
        vault.awaitActive();
        vault.put("sys/mounts/secret", Map.of("type", "kv"));
        return vault;
    }

    /** Starts another server, and unseals it with this server's key. */
    Vault startAnother(ConsulEndpoint endpoint) throws Exception {
        Vault other = new Vault(host, endpoint);
        other.unseal(unsealKey, rootToken);
        return other;
    }

    RunningProgram process() {
        return process;
    }

    void awaitActive() throws Exception {
        process.await("Vault is active", this::isActive);
    }

    boolean isActive() throws IOException {
        return Http.send("GET", "http://" + address + "/v1/sys/health", null).status() == 200;
    }

    void stepDown() throws IOException {
        put("sys/step-down", Map.of());
    }

    void write(String secret, String value) throws IOException {
        put("secret/" + secret, Map.of("value", value));
    }

    String read(String secret) throws IOException {
        return call("GET", "secret/" + secret, null).at("/data/value").asText();
    }

    void delete(String secret) throws IOException {
        call("DELETE", "secret/" + secret, null);
    }

    List<String> list() throws IOException {
        return call("GET", "secret/?list=true", null)
                .at("/data/keys")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    /** Creates a token role whose leases have the suffix in their IDs. */
    void createTokenRole(String role, String pathSuffix) throws IOException {
        put("auth/token/roles/" + role, Map.of("path_suffix", pathSuffix, "orphan", true));
    }

    /** Creates a token, and thereby a lease. */
    void createToken(String role) throws IOException {
        put("auth/token/create/" + role, Map.of("ttl", "1h", "policies", List.of("default")));
    }

    private void unseal(String key, String token) throws IOException {
        unsealKey = key;
        rootToken = token;
        put("sys/unseal", Map.of("key", key));
    }

    private JsonNode put(String path, Map<String, ?> body) throws IOException {
        return call("PUT", path, Json.mapper().writeValueAsBytes(body));
    }

    private JsonNode call(String method, String path, byte[] body) throws IOException {
        TestResponse response = Http.send(
                REQUEST_TIMEOUT, method, "http://" + address + "/v1/" + path, body, "X-Vault-Token", rootToken);
        assertThat(response.status())
                .as("%s %s: %s", method, path, response.text())
                .isIn(200, 204);
        return Json.mapper().readTree(response.body());
    }
}
