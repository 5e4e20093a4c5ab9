package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import io.raftkv.api.Json;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs real programs on lists that a node with {@code limits.memory: 512MiB} could not buffer. */
@Tag("weekly-programs")
final class LargeListsIT {
    private static final int KEYS = 1_000_000;
    private static final int KEYS_PER_BATCH = 1000;
    private static final int VALUE_BYTES = 256;
    /** With their long IDs, these leases make a list as large as that of 170,000 ordinary leases. */
    private static final int LEASES = 4800;

    @RegisterExtension
    static final ProgramCluster CLUSTER = new ProgramCluster();

    @RegisterExtension
    final ProgramHost host = new ProgramHost(CLUSTER);

    private final ExecutorService clients = Executors.newFixedThreadPool(16);

    /** These tests send gigabytes, and their memory limits apply to the production JVM options. */
    @BeforeAll
    static void restartWithProductionJvmOptions() throws IOException {
        CLUSTER.useProductionJvmOptionsAfterRestart();
        CLUSTER.ctl("node", "restart", "--all", "--yes");
    }

    @BeforeEach
    void requireMemoryLimit() {
        assertThat(CLUSTER.directory("node1").resolve("config.yaml")).content().contains("memory: 512MiB");
    }

    @AfterEach
    void stopClients() {
        clients.shutdownNow();
    }

    @Test
    void shouldExportMillionKeysFromOneViewWhilePutsContinue() throws Exception {
        ConsulEndpoint endpoint = host.endpoint(ConsulCli.GUIDE);
        for (int start = 0; start < KEYS; start += KEYS_PER_BATCH) {
            putAll(
                    endpoint,
                    IntStream.range(start, start + KEYS_PER_BATCH)
                            .mapToObj(i -> put(i, randomValue()))
                            .toList());
        }
        String newest = overwriteFirstAndLastKey(endpoint);

        RunningProgram export = host.start(
                endpoint.environment(),
                List.of("sh", "-c", "exec \"$0\" kv export jobs/ > export.json"),
                InstalledPrograms.command("consul").get(0));
        while (!export.process().waitFor(20, TimeUnit.MILLISECONDS)) {
            newest = overwriteFirstAndLastKey(endpoint);
        }
        export.succeed();

        List<String> overwritten = new ArrayList<>();
        try (MappingIterator<JsonNode> entries = Json.mapper()
                .readerFor(JsonNode.class)
                .readValues(host.path("export.json").toFile())) {
            for (int i = 0; i < KEYS; i++) {
                JsonNode entry = entries.next();
                assertThat(entry.path("key").asText()).isEqualTo(key(i));
                assertThat(entry.path("value").binaryValue()).hasSize(VALUE_BYTES);
                if (i == 0 || i == KEYS - 1) {
                    overwritten.add(entry.path("value").asText());
                }
            }
            assertThat(entries.hasNext()).isFalse();
        }
        // Each batch gives both keys the same value, so a consistent view has equal values. They are not the newest,
        // which proves that puts continued during the export.
        assertThat(overwritten.get(0)).isEqualTo(overwritten.get(1)).isNotEqualTo(newest);
        assertThat(Json.mapper()
                        .readTree(endpoint.get("/v1/kv/jobs/?keys&separator=/").body()))
                .hasSize(10);
    }

    @Test
    void shouldRestartVaultWithLargeLeaseList() throws Exception {
        ConsulEndpoint endpoint = host.endpoint(Vault.GUIDE);
        Vault vault = Vault.initialize(host, endpoint);
        vault.write("password", "kept");
        vault.createTokenRole("app", "x".repeat(3800));
        Callable<Void> createLease = () -> {
            vault.createToken("app");
            return null;
        };
        for (Future<Void> lease : clients.invokeAll(Collections.nCopies(LEASES, createLease))) {
            lease.get();
        }
        vault.process().terminate();

        Vault restarted = vault.startAnother(endpoint);

        restarted.process().awaitOutput("lease restore complete");
        restarted.awaitActive();
        assertThat(restarted.read("password")).isEqualTo("kept");
        assertThat(endpoint.get("/v1/kv/vault/sys/expire/id/?keys").body().length)
                .isGreaterThan(17 << 20);
    }

    private static String overwriteFirstAndLastKey(ConsulEndpoint endpoint) throws IOException {
        String value = randomValue();
        putAll(endpoint, List.of(put(0, value), put(KEYS - 1, value)));
        return value;
    }

    private static void putAll(ConsulEndpoint endpoint, List<Map<String, String>> puts) throws IOException {
        TestResponse response = Http.send(
                "POST",
                "http://" + endpoint.address() + "/batch",
                Json.mapper().writeValueAsBytes(Map.of("operations", puts)),
                "Authorization",
                "Bearer " + endpoint.token());
        assertThat(response.status()).as("%s", response.text()).isEqualTo(200);
    }

    private static Map<String, String> put(int number, String value) {
        return Map.of("op", "put", "key", key(number), "value", value, "encoding", "base64");
    }

    /** Spreads the keys over ten folders, in the order of their numbers. */
    private static String key(int number) {
        return "jobs/" + (number * 10 / KEYS) + "/" + (KEYS + number);
    }

    private static String randomValue() {
        byte[] value = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(value);
        return Base64.getEncoder().encodeToString(value);
    }
}
