package io.raftkv.http.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.http.Await;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.http.codec.RoutePaths;
import io.raftkv.node.cluster.NotLeaderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.util.BufferUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A follower forwards concurrent writes to the leader in one HTTP request, called a batch here. The leader is a stub:
 * each test scripts the response to the first batch, and all other writes succeed.
 */
final class BatchForwardingTest {
    private static final int CLIENTS = 16;
    private static final int ROUNDS_MAX = 100;

    private final TestServer follower = new TestServer();
    private final AtomicInteger batches = new AtomicInteger();
    private final List<String> servedNormally = new CopyOnWriteArrayList<>();
    private volatile List<String> firstBatch;
    private volatile Script script;
    private HttpServer leader;
    private String leaderUrl;
    private int nextKey;

    private interface Script {
        void respond(HttpExchange batch) throws IOException;
    }

    @BeforeEach
    void start() throws IOException {
        follower.clusterToken = Optional.of("shared by the members");
        follower.start();
        startLeader();
    }

    private void startLeader() throws IOException {
        batches.set(0);
        firstBatch = null;
        leader = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        leader.createContext("/keys/", put -> {
            servedNormally.add(put.getRequestURI().getPath());
            respond(put, 201, put.getRequestURI().getPath().getBytes(StandardCharsets.UTF_8));
        });
        leader.createContext(RoutePaths.FORWARD, this::serveBatch);
        leader.start();
        leaderUrl = "http://127.0.0.1:" + leader.getAddress().getPort();
        follower.cluster.leader = new LeaderResponse("node2", "Follower", "node2:7000", leaderUrl, 3);
    }

    @AfterEach
    void stop() {
        follower.close();
        leader.stop(0);
    }

    @Test
    void shouldRelayEachResponseToItsOwnClient() throws IOException {
        AtomicReference<String> authorization = new AtomicReference<>();

        List<RawClient.Answer> responses = responsesToFirstBatch(batch -> {
            authorization.set(batch.getRequestHeaders().getFirst("Authorization"));
            respond(batch, 200, successesInReverse(firstBatch));
        });

        assertThat(responses).extracting(RawClient.Answer::text).isEqualTo(firstBatch);
        assertThat(authorization).hasValue("Bearer shared by the members");
    }

    @Test
    void shouldForwardIndividuallyToOlderLeader() throws IOException {
        List<RawClient.Answer> responses = responsesToFirstBatch(batch -> respond(batch, 404, error("UNKNOWN_PATH")));
        int batchesBefore = batches.get();
        putConcurrently();

        assertThat(responses).extracting(RawClient.Answer::status).containsOnly(201);
        assertThat(servedNormally).containsAll(firstBatch).doesNotHaveDuplicates();
        assertThat(batches).hasValue(batchesBefore);
    }

    @Test
    void shouldBatchAgainWhenNewerMemberBecomesLeader() throws IOException {
        responsesToFirstBatch(batch -> respond(batch, 404, error("UNKNOWN_PATH")));
        HttpServer older = leader;
        startLeader();
        older.stop(0);

        assertThat(responsesToFirstBatch(batch -> respond(batch, 200, successesInReverse(firstBatch))))
                .extracting(RawClient.Answer::status)
                .containsOnly(201);
    }

    @Test
    void shouldRepeatOnlyTheWriteThatHadNoEffect() throws IOException {
        List<RawClient.Answer> responses = responsesToFirstBatch(batch -> respond(
                batch,
                200,
                encode(List.of(
                        new ForwardedResponse(0, 503, HttpFields.EMPTY, error("NO_LEADER")),
                        new ForwardedResponse(1, 504, HttpFields.EMPTY, error("OUTCOME_UNKNOWN"))))));

        assertThat(responses.get(0).status()).isEqualTo(201);
        assertThat(responses.get(1).code()).isEqualTo("OUTCOME_UNKNOWN");
        assertThat(servedNormally).filteredOn(firstBatch::contains).containsExactly(firstBatch.get(0));
    }

    @Test
    void shouldKeepReceivedResultsWhenConnectionBreaks() throws IOException {
        List<RawClient.Answer> responses = responsesToFirstBatch(batch -> {
            batch.sendResponseHeaders(200, 0);
            batch.getResponseBody().write(successesInReverse(firstBatch.subList(0, 1)));
            batch.getResponseBody().flush();
            throw new IOException("the leader crashes");
        });

        assertThat(responses.get(0).status()).isEqualTo(201);
        for (RawClient.Answer response : responses.subList(1, responses.size())) {
            assertThat(response.code()).isEqualTo("OUTCOME_UNKNOWN");
        }
        assertThat(servedNormally).noneMatch(firstBatch::contains);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 502})
    void shouldNotRepeatWritesAfterErrorPageFromProxy(int status) throws IOException {
        byte[] page = "<html>Bad Gateway</html>".getBytes(StandardCharsets.UTF_8);

        assertThat(responsesToFirstBatch(batch -> respond(batch, status, page)))
                .extracting(RawClient.Answer::status)
                .containsOnly(status == 200 ? ErrorCode.OUTCOME_UNKNOWN.httpStatus() : status);
        assertThat(servedNormally).noneMatch(firstBatch::contains);
    }

    /** Repeats concurrent puts until some share a batch, which depends on thread scheduling. */
    private List<RawClient.Answer> responsesToFirstBatch(Script onFirstBatch) throws IOException {
        script = onFirstBatch;
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Map<String, RawClient.Answer> responses = putConcurrently();
            if (firstBatch != null) {
                return firstBatch.stream().map(responses::get).toList();
            }
        }
        throw new AssertionError("the follower sent no batch");
    }

    private Map<String, RawClient.Answer> putConcurrently() throws IOException {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        follower.kv.before = () -> gate;
        Map<String, RawClient> clients = new HashMap<>();
        for (int i = 0; i < CLIENTS; i++) {
            String path = "/keys/" + nextKey++;
            clients.put(path, follower.client());
            clients.get(path).send("PUT " + path + " HTTP/1.1\r\nHost: follower\r\nContent-Length: 0\r\n\r\n");
        }
        Await.that(() -> follower.kv.asked.get() == nextKey);
        // Releasing all writes at once makes it likely that the follower forwards some of them together.
        gate.completeExceptionally(new NotLeaderException(Optional.of(leaderUrl)));
        Map<String, RawClient.Answer> responses = new HashMap<>();
        for (String path : clients.keySet()) {
            try (RawClient client = clients.get(path)) {
                responses.put(path, client.answer(false));
            }
        }
        return responses;
    }

    private void serveBatch(HttpExchange batch) throws IOException {
        List<String> paths =
                ForwardBatchCodec.decodeRequests(
                                ByteBuffer.wrap(batch.getRequestBody().readAllBytes()))
                        .stream()
                        .map(ForwardedRequest::target)
                        .toList();
        if (batches.incrementAndGet() == 1) {
            firstBatch = paths;
            script.respond(batch);
        } else {
            servedNormally.addAll(paths);
            respond(batch, 200, successesInReverse(paths));
        }
    }

    private static byte[] successesInReverse(List<String> paths) {
        return encode(IntStream.iterate(paths.size() - 1, i -> i >= 0, i -> i - 1)
                .mapToObj(i -> new ForwardedResponse(
                        i, 201, HttpFields.EMPTY, paths.get(i).getBytes(StandardCharsets.UTF_8)))
                .toList());
    }

    private static byte[] encode(List<ForwardedResponse> responses) {
        return BufferUtil.toArray(ForwardBatchCodec.encodeResponses(responses));
    }

    private static byte[] error(String code) {
        return Json.bytes(Map.of("code", code));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
