package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the routes that take a node out of service and return it to service. */
final class DrainRouteTest {
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = new TestServer().start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldCompleteDrainOnlyAfterInFlightRequests() throws Exception {
        CompletableFuture<Void> held = new CompletableFuture<>();
        server.kv.before = () -> held;
        CompletableFuture<Integer> read = CompletableFuture.supplyAsync(() -> statusOf("GET", "/keys/slow"));
        Await.that(() -> server.kv.lastConsistency != null);

        CompletableFuture<String> drain = CompletableFuture.supplyAsync(() -> bodyOf("POST", "/admin/drain"));
        Await.that(() -> server.node.drained);
        // The drain stays pending while the read is in flight, and other routes are still served.
        for (int i = 0; i < 20; i++) {
            assertThat(statusOf("GET", "/version")).isEqualTo(200);
            assertThat(drain).isNotDone();
        }
        JsonNode duringDrain = Json.mapper().readTree(bodyOf("GET", "/admin/drain"));
        assertThat(duringDrain.path("status").asText()).isEqualTo("draining");
        assertThat(duringDrain.path("in_flight").asInt()).isEqualTo(1);

        held.complete(null);
        assertThat(read.join()).isEqualTo(404);
        JsonNode response = Json.mapper().readTree(drain.join());
        assertThat(response.path("status").asText()).isEqualTo("drained");
        assertThat(response.path("in_flight").asInt()).isZero();
        assertThat(response.path("leader").asText()).isEqualTo("node1");
        assertThat(bodyOf("GET", "/admin/drain")).contains("\"status\":\"drained\"");
    }

    @Test
    void shouldResumeServingAfterUndrain() throws IOException {
        bodyOf("POST", "/admin/drain");
        JsonNode response = Json.mapper().readTree(bodyOf("POST", "/admin/undrain"));

        assertThat(server.node.drained).isFalse();
        assertThat(response.path("status").asText()).isEqualTo("serving");
        assertThat(bodyOf("GET", "/admin/drain")).contains("\"status\":\"serving\"");
    }

    private int statusOf(String method, String path) {
        return send(method, path).status();
    }

    private String bodyOf(String method, String path) {
        return send(method, path).text();
    }

    private RawClient.Answer send(String method, String path) {
        try (RawClient client = server.client()) {
            return client.request(method, path, method.equals("GET") ? null : new byte[0]);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
