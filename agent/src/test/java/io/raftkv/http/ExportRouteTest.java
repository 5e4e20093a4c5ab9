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
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.Mutation;
import io.raftkv.http.RawClient.Answer;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@code GET /export} without the revision history or the Consul API. Every test must close its views. */
final class ExportRouteTest {
    private static final String EXPORT = "/export?prefix=app/";
    private static final String VALUE = "v".repeat(1000);
    private static final List<String> KEYS =
            IntStream.range(1000, 2000).mapToObj(i -> "app/" + i).toList();

    private final TestServer server = new TestServer();
    private final FakeTransactions state = server.transactions;
    private RawClient client;
    private String token;

    @BeforeEach
    void start() throws IOException {
        put("other", "secret");
        KEYS.forEach(key -> put(key, VALUE));
        server.authenticator = Tokens.authenticator(server.tokens);
        token = server.tokens.issue(new Grant(Role.READ, "app/"));
        client = server.start().client();
    }

    @AfterEach
    void requireClosedViews() throws IOException {
        try (server) {
            client.close();
            Await.that(() -> state.openViews() == 0);
        }
    }

    @Test
    void shouldSendAllChunksAtTheRevisionInTheHeader() throws IOException {
        CompletableFuture<Void> resume = pauseScan(2);
        Answer head = client.get(EXPORT, token);

        put("app/1999", "changed");
        put("app/new", VALUE);
        resume.complete(null);

        JsonNode keys = Json.mapper().readTree(client.chunks());
        assertThat(keys.findValuesAsText("key")).isEqualTo(KEYS);
        assertThat(keys.findValuesAsText("value")).containsOnly(VALUE);
        assertThat(keys.findValuesAsText("revision")).endsWith(head.header("X-Raftkv-Revision"));
    }

    @Test
    void shouldServeOnlyRangesThatTheTokenMayRead() throws IOException {
        client.readingChunks();

        assertThat(client.get("/export", token).status()).isEqualTo(403);
        assertThat(client.get("/export?start=app/", token).status()).isEqualTo(403);
        assertThat(client.get(EXPORT + "&start=app/1998", token).json().findValuesAsText("key"))
                .containsExactly("app/1998", "app/1999");
        assertThat(client.get(EXPORT + "x", token).text()).isEqualTo("[]");
        assertThat(client.get(EXPORT + "&start=b&end=a", token).text()).doesNotContain("secret");
    }

    @Test
    void shouldNeedALeaderUnlessStaleDataIsAcceptable() throws IOException {
        server.kv.before = () -> CompletableFuture.failedFuture(new ApiException(ErrorCode.NO_LEADER, "no leader"));
        client.readingChunks();

        assertThat(client.get(EXPORT, token).status()).isEqualTo(503);
        assertThat(client.get(EXPORT + "&consistency=stale", token).json()).hasSize(KEYS.size());
    }

    @Test
    void shouldNotEndAResponseThatFails() throws IOException {
        pauseScan(3).completeExceptionally(new ApiException(ErrorCode.OVERLOADED, "injected"));

        assertThat(client.get(EXPORT, token).status()).isEqualTo(200);
        assertThatThrownBy(client::chunks).isInstanceOf(EOFException.class);
    }

    private void put(String key, String value) {
        state.apply(new Command.Write(
                KeyNamespace.DATA, List.of(), List.of(new Mutation.Put(Bytes.utf8(key), Bytes.utf8(value)))));
    }

    private CompletableFuture<Void> pauseScan(int number) {
        CompletableFuture<Void> resume = new CompletableFuture<>();
        AtomicInteger scans = new AtomicInteger();
        state.beforeScan = () -> scans.incrementAndGet() == number ? resume : CompletableFuture.completedFuture(null);
        return resume;
    }
}
