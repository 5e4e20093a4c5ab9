package io.raftkv.http.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.http.Await;
import io.raftkv.http.Exchange;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.http.codec.RoutePaths;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpFields;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the leader's side of a forwarded batch. */
final class ForwardRouteTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final TestServer leader = new TestServer();

    @BeforeEach
    void secure() {
        leader.authenticator = Tokens.authenticator();
    }

    @AfterEach
    void stop() {
        leader.close();
    }

    @Test
    void shouldAuthorizeEachRequestWithItsOwnCredentials() throws Exception {
        leader.start();
        ForwardedRequest anonymous = new ForwardedRequest("PUT", "/keys/c", HttpFields.EMPTY, Exchange.EMPTY);

        assertThat(statuses(request("PUT", "/keys/a", "write"), request("PUT", "/keys/b", "read"), anonymous))
                .containsExactly(201, 403, 401);
        assertThat(leader.kv.values).containsOnlyKeys(Bytes.utf8("a"));
    }

    @Test
    void shouldRejectRequestsThatAreNotSmallWrites() throws Exception {
        leader.start();

        assertThat(statuses(
                        request("GET", "/watch?key=a", "admin"),
                        request("GET", "/keys/a", "admin"),
                        request("PUT", "/keys/a?wait=1s", "admin"),
                        request("POST", "/admin/drain", "admin"),
                        request("POST", RoutePaths.FORWARD, "admin"),
                        request("DELETE", "/keys/a", "admin")))
                .containsExactly(400, 400, 400, 400, 400, 204);
    }

    @Test
    void shouldServeNothingOfMalformedBatch() throws Exception {
        leader.start();

        assertThat(post(request("PUT", "/keys/a", "write"), request("PUT", "/keys/b\nc", "write"))
                        .statusCode())
                .isEqualTo(400);
        assertThat(post().statusCode()).isEqualTo(400);
        assertThat(leader.kv.writes).isZero();
    }

    @Test
    void shouldRespondToLaterRequestWhileEarlierRequestIsPending() throws Exception {
        CompletableFuture<Void> first = delayFirstWrite();
        leader.start();

        HttpResponse<InputStream> response =
                post(request("PUT", "/keys/a", "write"), request("PUT", "/keys/b", "write"));
        try (InputStream body = response.body()) {
            assertThat(response.headers().firstValue("X-Accel-Buffering")).hasValue("no");
            assertThat(next(body).position()).isEqualTo(1);
            first.complete(null);
            assertThat(next(body).headers().get("ETag")).isEqualTo("\"2\"");
            assertThat(body.read()).isEqualTo(-1);
        }
    }

    @Test
    void shouldTimeOutEachRequestSeparately() throws Exception {
        delayFirstWrite();
        leader.limits(1 << 20, 64, Duration.ofSeconds(2), 0).start();

        assertThat(statuses(request("PUT", "/keys/a", "write"), request("PUT", "/keys/b", "write")))
                .containsExactly(ErrorCode.OUTCOME_UNKNOWN.httpStatus(), 201);
    }

    @Test
    void shouldFinishAllRequestsAfterFollowerDisconnects() throws Exception {
        List<CompletableFuture<Void>> writes =
                Stream.generate(CompletableFuture<Void>::new).limit(5).toList();
        leader.kv.beforeWrites = writes.iterator()::next;
        leader.start();
        writes.get(0).complete(null);
        post(Collections.nCopies(5, request("PUT", "/keys/a", "write")).toArray(ForwardedRequest[]::new))
                .body()
                .close();

        for (int i = 1; i < writes.size(); i++) {
            writes.get(i).complete(null);
            awaitMetric("route=\"/keys/{key}\",status=\"2xx\"} " + (i + 1));
        }

        awaitMetric("route=\"/cluster/forward\",status=\"2xx\"} 1");
        assertThat(leader.kv.writes).isEqualTo(5);
    }

    private void awaitMetric(String line) {
        Await.that(() -> {
            try (RawClient client = leader.client()) {
                return client.get("/metrics").text().contains(line);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private CompletableFuture<Void> delayFirstWrite() {
        CompletableFuture<Void> first = new CompletableFuture<>();
        leader.kv.beforeWrites = () -> leader.kv.asked.get() == 1 ? first : CompletableFuture.completedFuture(null);
        return first;
    }

    private static ForwardedRequest request(String method, String target, String role) {
        return new ForwardedRequest(
                method, target, HttpFields.build().add("Authorization", "Bearer " + Tokens.of(role)), Exchange.EMPTY);
    }

    private List<Integer> statuses(ForwardedRequest... requests) throws Exception {
        return ForwardBatchCodec.decodeResponses(
                        ByteBuffer.wrap(post(requests).body().readAllBytes()))
                .stream()
                .sorted(Comparator.comparingInt(ForwardedResponse::position))
                .map(ForwardedResponse::status)
                .toList();
    }

    private HttpResponse<InputStream> post(ForwardedRequest... requests) throws Exception {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create(leader.url() + RoutePaths.FORWARD))
                        .header("Authorization", "Bearer " + Tokens.of("admin"))
                        .POST(HttpRequest.BodyPublishers.ofByteArray(
                                ForwardBatchCodec.encodeRequests(List.of(requests))))
                        .build(),
                HttpResponse.BodyHandlers.ofInputStream());
    }

    private static ForwardedResponse next(InputStream body) throws IOException {
        int length = new DataInputStream(body).readInt();
        ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + length).putInt(length).put(body.readNBytes(length));
        return ForwardBatchCodec.decodeResponses(frame.flip()).get(0);
    }
}
