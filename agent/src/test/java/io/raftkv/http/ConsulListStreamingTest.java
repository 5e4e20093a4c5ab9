package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.http.RawClient.Answer;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests Consul lists that span several chunks. Each chunk is one scan of the same view, which is a point-in-time read
 * of the state. After every test, all views must have been closed.
 */
final class ConsulListStreamingTest {
    private static final String LIST = "/v1/kv/?recurse";
    private static final List<String> FOLDERS =
            IntStream.range(1000, 1600).mapToObj(i -> i + "é".repeat(500) + "/").toList();
    private static final List<String> KEYS = FOLDERS.stream()
            .flatMap(folder -> Stream.of(folder + "a", folder + "b"))
            .toList();

    private final TestServer server = new TestServer();
    private final FakeTransactions state = server.transactions;
    private RawClient client;
    private String token;

    @BeforeEach
    void fill() {
        state.apply(new Command.EnableConsul(Bytes.utf8("dc1")));
        KEYS.forEach(key -> state.set(key, "v"));
        server.authenticator = Tokens.authenticator(server.tokens);
        token = server.tokens.issue(Grant.of(Role.READ));
    }

    @AfterEach
    void requireClosedViews() throws IOException {
        try (server) {
            client.close();
            Await.that(() -> state.openViews() == 0);
        }
    }

    @Test
    void shouldListEachNameOnceAcrossChunks() throws IOException {
        client = server.start().client().readingChunks();

        for (String blocking : List.of("", "&index=1")) {
            assertThat(names("?keys" + blocking)).isEqualTo(KEYS);
            assertThat(names("?keys&separator=/" + blocking)).isEqualTo(FOLDERS);
        }
    }

    @Test
    void shouldListOnlyReadableKeysAcrossChunks() throws IOException {
        token = server.tokens.issue(new Grant(Role.READ, "10"), new Grant(Role.READ, "12"), new Grant(Role.READ, "14"));
        client = server.start().client().readingChunks();

        assertThat(names("?keys"))
                .isEqualTo(KEYS.stream().filter(key -> key.matches("1[024].*")).toList());
        assertThat(names("?keys&separator=1")).containsExactly("1");
    }

    @Test
    void shouldSendIndexAndAllChunksFromOneView() throws IOException {
        CompletableFuture<Void> resume = pauseScan(2);
        client = server.start().client();
        Answer head = client.get(LIST, token);

        state.set(KEYS.get(KEYS.size() - 1), "changed");
        state.set("new", "v");
        resume.complete(null);

        JsonNode list = Json.mapper().readTree(client.chunks());
        assertThat(list.findValuesAsText("Key")).isEqualTo(KEYS);
        assertThat(list.findValuesAsText("Value")).containsOnly("dg==");
        assertThat(list.findValuesAsText("ModifyIndex")).endsWith(head.header("X-Consul-Index"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"keep-alive", "close"})
    void shouldOmitTerminatingChunkAfterFailure(String connection) throws IOException {
        failScan(3);
        client = server.start().client();

        assertThat(client.get(LIST, token, "Connection: " + connection).header("Transfer-Encoding"))
                .isEqualTo("chunked");
        assertThatThrownBy(client::chunks).isInstanceOf(EOFException.class);
    }

    @Test
    void shouldLeaveArrayOpenAfterFailureWithHttp10() throws IOException {
        failScan(3);
        client = server.start().client();

        client.send("GET " + LIST + " HTTP/1.0\r\nHost: localhost\r\n" + token + "\r\n\r\n");

        assertThat(client.statusLine()).contains("200");
        assertThatThrownBy(client::line).hasMessageContaining("after: [{").hasMessageEndingWith("}");
    }

    @Test
    void shouldReportFailureBeforeFirstChunkWithoutIndex() throws IOException {
        failScan(1);
        client = server.start().client();

        Answer response = client.get(LIST, token);

        assertThat(response.status()).isEqualTo(500);
        assertThat(response.header("X-Consul-Index")).isNull();
    }

    @Test
    void shouldStopWhenTokenIsRevoked() throws IOException {
        CompletableFuture<Void> resume = pauseScan(2);
        client = server.start().client();
        assertThat(client.get(LIST, token).status()).isEqualTo(200);

        server.tokens.revokeAll();
        resume.complete(null);

        assertThatThrownBy(client::chunks).isInstanceOf(EOFException.class);
    }

    @Test
    void shouldCloseViewWhenClientDisconnects() throws IOException {
        CompletableFuture<Void> resume = pauseScan(2);
        client = server.start().client();
        client.get(LIST, token);

        client.close();

        assertThat(state.openViews()).isOne();
        resume.complete(null);
    }

    @Test
    void shouldCloseViewWhenRequestTimesOutBeforeFirstChunk() throws IOException {
        CompletableFuture<Void> resume = pauseScan(1);
        client = server.limits(1 << 20, 64, Duration.ofMillis(200), 0).start().client();

        assertThat(client.get(LIST, token).text()).startsWith("TIMEOUT");

        Await.that(() -> state.openViews() == 1);
        resume.complete(null);
    }

    private List<String> names(String query) throws IOException {
        return client.get("/v1/kv/" + query, token)
                .json()
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    private void failScan(int number) {
        pauseScan(number).completeExceptionally(new ApiException(ErrorCode.OVERLOADED, "injected"));
    }

    private CompletableFuture<Void> pauseScan(int number) {
        CompletableFuture<Void> resume = new CompletableFuture<>();
        AtomicInteger scans = new AtomicInteger();
        state.beforeScan = () -> scans.incrementAndGet() == number ? resume : CompletableFuture.completedFuture(null);
        return resume;
    }
}
