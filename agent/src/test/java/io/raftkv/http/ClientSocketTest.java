package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the server reads every request, regardless of when it arrives and how it is fragmented. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class ClientSocketTest {
    private static final String GET = "GET /keys/a HTTP/1.1\r\nHost: x\r\n\r\n";

    private final TestServer server = new TestServer();

    @BeforeEach
    void start() throws IOException {
        server.start();
        server.kv.set("a", "value");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldServeSequentialRequests() throws IOException {
        server.kv.before = () -> CompletableFuture.runAsync(() -> {});
        try (RawClient client = server.client()) {
            for (int i = 0; i < 500; i++) {
                assertThat(client.put("/keys/b", "value " + i).status()).isEqualTo(201);
                assertThat(client.get("/keys/b").text()).isEqualTo("value " + i);
            }
        }
    }

    @Test
    void shouldServeRequestThatArrivesDuringPreviousRequest() throws IOException {
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Void> held = new CompletableFuture<>();
            server.kv.before = () -> held;
            try (RawClient client = server.client()) {
                client.send(GET);
                client.send(GET);
                held.complete(null);
                assertThat(client.answer(false).text()).isEqualTo("value");
                assertThat(client.answer(false).text()).isEqualTo("value");
                assertThat(client.get("/keys/a").text()).isEqualTo("value");
            }
        }
    }

    @Test
    void shouldServeRequestsThatComeByteByByte() throws IOException {
        try (RawClient client = server.client()) {
            for (char c :
                    (GET + "PUT /keys/a HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\nnew" + GET).toCharArray()) {
                client.send(String.valueOf(c));
            }
            assertThat(client.answer(false).text()).isEqualTo("value");
            assertThat(client.answer(false).status()).isEqualTo(201);
            assertThat(client.answer(false).text()).isEqualTo("new");
        }
    }

    @Test
    void shouldRespondOnHalfClosedConnection() throws IOException {
        CompletableFuture<Void> held = new CompletableFuture<>();
        server.kv.before = () -> held;
        try (RawClient client = server.client()) {
            client.send(GET);
            client.shutdownOutput();
            held.complete(null);
            assertThat(client.answer(false).text()).isEqualTo("value");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void shouldAcceptDelayedBodyLargerThanBuffers() throws IOException {
        String large = "0123456789".repeat(50_000);
        try (RawClient client = server.client()) {
            for (int i = 0; i < 3; i++) {
                client.send("PUT /keys/a HTTP/1.1\r\nHost: x\r\nContent-Length: " + large.length() + "\r\n\r\n");
                client.send(large);
                assertThat(client.answer(false).status()).isEqualTo(201);
                assertThat(client.get("/keys/a").text()).isEqualTo(large);
            }
        }
    }
}
