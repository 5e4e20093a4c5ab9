package io.raftkv.it.edge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.http.RawClient;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;

/**
 * A persistent connection to one agent that sends request targets verbatim. It retries requests that had no effect
 * because the node had no leader or was not ready, so that elections on a busy machine do not fail the tests.
 */
final class ApiClient implements AutoCloseable {
    private static final Set<String> RETRYABLE = Set.of("NO_LEADER", "NOT_READY");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final int port;
    private RawClient connection;

    private ApiClient(int port) throws IOException {
        this.port = port;
        this.connection = RawClient.connect(port);
    }

    static ApiClient of(TestNode node) throws IOException {
        return new ApiClient(node.httpPort());
    }

    /** @param headers complete header lines */
    RawClient.Answer request(String method, String target, byte[] body, String... headers) throws IOException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            RawClient.Answer response = connection.request(method, target, body, headers);
            if ("close".equals(response.header("Connection"))) {
                connection.close();
                connection = RawClient.connect(port);
            }
            boolean retry = response.status() == 503
                    && (response.body().length == 0 || RETRYABLE.contains(response.code()))
                    && System.nanoTime() < deadline;
            if (!retry) {
                return response;
            }
        }
    }

    RawClient.Answer get(String target, String... headers) throws IOException {
        return request("GET", target, null, headers);
    }

    RawClient.Answer put(String key, String value, String... headers) throws IOException {
        return put(key, value.getBytes(StandardCharsets.UTF_8), headers);
    }

    RawClient.Answer put(String key, byte[] value, String... headers) throws IOException {
        return request("PUT", "/keys/" + key, value, headers);
    }

    RawClient.Answer delete(String key, String... headers) throws IOException {
        return request("DELETE", "/keys/" + key, null, headers);
    }

    RawClient.Answer batch(String json) throws IOException {
        return request("POST", "/batch", json.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a key and returns its revision. */
    long putAndGetRevision(String key, String value) throws IOException {
        RawClient.Answer response = put(key, value);
        assertThat(response.status()).as(response.text()).isEqualTo(201);
        return revision(response);
    }

    /**
     * Returns the state's revision, which a request without effect leaves unchanged. The preceding linearizable read
     * makes a follower apply all acknowledged writes.
     */
    long stateRevision() throws IOException {
        get("/keys/never-written");
        return json("/admin/hash").path("revision").asLong();
    }

    JsonNode json(String target) throws IOException {
        RawClient.Answer response = get(target);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }

    static long revision(RawClient.Answer response) {
        return Long.parseLong(response.header("ETag").replace("\"", ""));
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
