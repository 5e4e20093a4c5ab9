package io.raftkv.ctl.overload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.http.RawClient;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;

/** Uses etcd's JSON gateway over HTTP/1.1. Its lock comes from the lock service, and half of its leaked watches wait for a lock. */
final class GatewayApiClient implements ApiClient {
    private final int port;
    private final String name;
    private final String secret;
    private final List<RawClient> leaked = new ArrayList<>();
    private final List<Runnable> withheld = new ArrayList<>();

    private JsonNode lease;

    GatewayApiClient(int port, String name, String secret) {
        this.port = port;
        this.name = name;
        this.secret = secret;
    }

    @Override
    public void acquireLock() throws IOException {
        lease = succeed("lease/grant", "{\"TTL\": 120}").required("ID");
        succeed("lock/lock", "{\"name\": %s, \"lease\": %s}".formatted(encode(name), lease));
    }

    @Override
    public void work() throws IOException {
        assertThat(succeed("lease/keepalive", "{\"ID\": " + lease + "}")
                        .at("/result/TTL")
                        .asInt())
                .isPositive();
        JsonNode key = succeed("lock/lock", "{\"name\": %s}".formatted(encode(name + "-second")))
                .required("key");
        succeed("lock/unlock", "{\"key\": " + key + "}");
        assertThat(succeed("kv/range", rangeOf(name + "/")).at("/kvs/0/lease")).isEqualTo(lease);
        assertThat(succeed("kv/range", "{\"key\": %s}".formatted(encode(LARGE_PREFIX + 0)))
                        .at("/kvs/0/value")
                        .asText()
                        .length())
                .isGreaterThan(LARGE_VALUE.length());
    }

    @Override
    public void leakWatch() throws IOException {
        leaked.add(
                leaked.size() % 2 == 0
                        ? start("watch", "{\"create_request\": " + rangeOf(LARGE_PREFIX) + "}", 0)
                        : start("lock/lock", "{\"name\": " + encode(name) + "}", 0));
    }

    @Override
    public void leakConnection() throws IOException {
        RawClient connection = start("kv/range", rangeOf(name), 0);
        leaked.add(connection);
        assertThat(connection.answer(false).status()).isEqualTo(200);
    }

    @Override
    public Pending startList() throws IOException {
        return withhold(start("kv/range", rangeOf(LARGE_PREFIX), 0), "");
    }

    @Override
    public Pending startPut(String value) throws IOException {
        RawClient connection = start(
                "kv/put",
                "{\"key\": %s, \"value\": ".formatted(encode(name)),
                encode(value).length() + 1);
        return withhold(connection, encode(value) + "}");
    }

    /** The node may serve the queued requests in any order, so all of them continue at once, each on its own thread. */
    private Pending withhold(RawClient connection, String restOfBody) {
        leaked.add(connection);
        FutureTask<Integer> status = new FutureTask<>(() -> {
            connection.send(restOfBody);
            return connection.answer(false).status();
        });
        withheld.add(status);
        return () -> {
            withheld.forEach(task -> DaemonThreads.start("request", task));
            withheld.clear();
            assertThat(status).succeedsWithin(Duration.ofMinutes(2)).isEqualTo(200);
        };
    }

    @Override
    public void close() throws IOException {
        for (RawClient connection : leaked) {
            connection.close();
        }
    }

    private JsonNode succeed(String path, String body) throws IOException {
        try (RawClient connection = start(path, body, 0)) {
            RawClient.Answer response = connection.answer(false);
            assertThat(response.status())
                    .as(() -> path + ": " + response.text())
                    .isEqualTo(200);
            return response.json();
        }
    }

    private RawClient start(String path, String body, int withheldBytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        RawClient connection = RawClient.over(socket).readingChunks();
        connection.send("POST /v3/%s HTTP/1.1\r\nHost: localhost\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(path, secret, body.length() + withheldBytes, body));
        return connection;
    }

    private static String rangeOf(String prefix) {
        return "{\"key\": %s, \"range_end\": %s}".formatted(encode(prefix), encode(prefix + "~"));
    }

    private static String encode(String text) {
        return '"' + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + '"';
    }
}
