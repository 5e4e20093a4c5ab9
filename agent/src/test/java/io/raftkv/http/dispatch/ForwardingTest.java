package io.raftkv.http.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.config.Secret;
import io.raftkv.http.Await;
import io.raftkv.http.ForwardingAuthenticator;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.node.cluster.NotLeaderException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a follower forwards writes to the leader, waits for elections, and reports failures. */
@Tag("slow")
final class ForwardingTest {
    private static final String CLUSTER_TOKEN = "shared by the members";
    /** Requests per second. */
    private static final int RATE = 10;

    private TestServer leader;
    private TestServer follower;

    @BeforeEach
    void start() throws IOException {
        leader = new TestServer().start();
        follower =
                new TestServer().limits(1 << 20, 64, Duration.ofSeconds(2), 0).start();
        setFollowersLeader(Optional.of(leader.url()));
    }

    @AfterEach
    void stop() {
        follower.close();
        leader.close();
    }

    private void setFollowersLeader(Optional<String> leaderHttp) {
        follower.kv.before = () -> CompletableFuture.failedFuture(new NotLeaderException(leaderHttp));
        follower.cluster.before = follower.kv.before;
        follower.cluster.leader = new LeaderResponse(
                leaderHttp.isPresent() ? "node2" : "", "Follower", "node2:7000", leaderHttp.orElse(""), 3);
    }

    @Test
    void shouldForwardWritesToLeaderAndRelayResponse() throws IOException {
        try (RawClient client = follower.client()) {
            RawClient.Answer put = client.put("/keys/a%2F..%00b?", "value", "X-Request-ID: r-1");
            assertThat(put.status()).as(put.text()).isEqualTo(201);
            assertThat(put.header("ETag")).isEqualTo("\"1\"");
            assertThat(put.header("X-Request-ID")).isEqualTo("r-1");
            assertThat(leader.kv
                            .find(Bytes.utf8("a/..\0b"))
                            .orElseThrow()
                            .value()
                            .toUtf8())
                    .isEqualTo("value");
            RawClient.Answer failed = client.put("/keys/a%2F..%00b", "2", "If-None-Match: *");
            assertThat(failed.status()).isEqualTo(412);
            assertThat(failed.json().path("revision").asLong()).isEqualTo(1);
            assertThat(client.request("DELETE", "/keys/a%2F..%00b", null).status())
                    .isEqualTo(204);
            assertThat(client.post("/batch", "{\"operations\":[{\"op\":\"put\",\"key\":\"b\",\"value\":\"c\"}]}")
                            .status())
                    .isEqualTo(200);
            assertThat(client.post("/cluster/remove", "{\"node_id\":\"node3\"}")
                            .json()
                            .path("removed")
                            .asText())
                    .isEqualTo("node3");
        }
    }

    @Test
    void shouldQueueWritesOnFollowerInsteadOfOverloadingLeader() throws IOException {
        int writes = 3 * LeaderClient.IN_FLIGHT_MAX;
        stop();
        leader = new TestServer()
                .limits(1 << 20, 2 * LeaderClient.IN_FLIGHT_MAX, Duration.ofMinutes(1), 0)
                .start();
        follower = new TestServer()
                .limits(1 << 20, 2 * writes, Duration.ofMinutes(1), 0)
                .start();
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        CompletableFuture<Void> committed = new CompletableFuture<>();
        follower.kv.before = () -> arrived;
        leader.kv.beforeWrites = () -> committed;
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < writes; i++) {
            clients.add(follower.client());
            clients.get(i).send("PUT /keys/a HTTP/1.1\r\nHost: follower\r\nContent-Length: 0\r\n\r\n");
        }
        Await.that(() -> follower.kv.asked.get() == writes);

        arrived.completeExceptionally(new NotLeaderException(Optional.of(leader.url())));
        Await.that(() -> leader.kv.asked.get() >= LeaderClient.IN_FLIGHT_MAX);

        try (RawClient direct = leader.client()) {
            assertThat(direct.get("/keys/a").code()).isEqualTo("KEY_NOT_FOUND");
        }
        assertThat(leader.kv.asked).hasValue(LeaderClient.IN_FLIGHT_MAX);
        follower.sessions.refusal = Optional.of(new NotLeaderException(Optional.of(leader.url())));
        try (RawClient direct = leader.client();
                RawClient holder = follower.client()) {
            String session = direct.post("/sessions?ttl=1m", "")
                    .json()
                    .required("session")
                    .asText();
            assertThat(holder.put("/sessions?session=" + session, "").status())
                    .as("a renewal bypasses the queue")
                    .isBetween(200, 204);
        }
        committed.complete(null);
        for (RawClient client : clients) {
            try (client) {
                assertThat(client.answer(false).status()).isEqualTo(201);
            }
        }
    }

    @Test
    void shouldForwardAtMostOnce() throws IOException {
        // Each node believes that the other is the leader.
        leader.kv.before = () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(follower.url())));
        try (RawClient client = follower.client()) {
            RawClient.Answer response = client.put("/keys/a", "x");
            assertThat(response.status()).isEqualTo(503);
            assertThat(response.code()).isEqualTo("NO_LEADER");
            assertThat(response.json().path("error").asText()).contains("no leader");
            assertThat(response.header("Retry-After")).isNotNull();
        }
        try (RawClient client = leader.client()) {
            assertThat(client.put("/keys/a", "x", "X-Raftkv-Forwarded: 1").code())
                    .isEqualTo("NO_LEADER");
        }
    }

    @Test
    void shouldReturnNoLeaderWhenLeaderIsUnreachable() throws IOException {
        int closedPort = FreePorts.next();
        setFollowersLeader(Optional.of("http://127.0.0.1:" + closedPort));
        try (RawClient client = follower.client()) {
            RawClient.Answer response = client.put("/keys/a", "x");
            assertThat(response.status()).as(response.text()).isEqualTo(503);
            assertThat(response.code()).isEqualTo("NO_LEADER");
        }
    }

    /**
     * A node that has just started may still have the leader's URL from before TLS was disabled. Jetty reports about
     * one failed handshake in 300 as an end of file, so the test makes many: the follower retries each put for three
     * seconds.
     */
    @Test
    void shouldReturnNoLeaderWhenTlsHandshakeFails() throws Exception {
        follower.close();
        follower = new TestServer().start();
        setFollowersLeader(Optional.of(leader.url().replace("http:", "https:")));
        Callable<RawClient.Answer> put = () -> {
            try (RawClient client = follower.client()) {
                return client.put("/keys/a", "x");
            }
        };
        ExecutorService clients = Executors.newCachedThreadPool();
        try {
            for (Future<RawClient.Answer> response : clients.invokeAll(Collections.nCopies(12, put))) {
                assertThat(response.get().code()).as(response.get().text()).isEqualTo("NO_LEADER");
            }
        } finally {
            clients.shutdownNow();
        }
        assertThat(leader.kv.writes).isZero();
    }

    @Test
    void shouldReturnOutcomeUnknownWhenLeaderIsLostAfterSending() throws Exception {
        try (ServerSocket failingLeader = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Thread reader = new Thread(() -> {
                try (Socket socket = failingLeader.accept()) {
                    // The leader receives the request and closes the connection without responding.
                    assertThat(socket.getInputStream().read()).isPositive();
                } catch (IOException e) {
                    throw new IllegalStateException(e);
                }
            });
            reader.start();
            setFollowersLeader(Optional.of("http://127.0.0.1:" + failingLeader.getLocalPort()));
            try (RawClient client = follower.client()) {
                RawClient.Answer response = client.put("/keys/a", "x");
                assertThat(response.status()).as(response.text()).isEqualTo(504);
                assertThat(response.code()).isEqualTo("OUTCOME_UNKNOWN");
            }
            reader.join();
            failingLeader.setSoTimeout(500);
            assertThatThrownBy(failingLeader::accept)
                    .as("the write is not retried, because it may have been applied")
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void shouldWaitForAnElectionToEnd() throws Exception {
        setFollowersLeader(Optional.empty());
        Thread election = new Thread(() -> {
            Await.that(() -> follower.hasReceivedWrite());
            setFollowersLeader(Optional.of(leader.url()));
        });
        election.start();
        try (RawClient client = follower.client()) {
            assertThat(client.put("/keys/a", "x").status()).isEqualTo(201);
        }
        election.join();
        assertThat(leader.kv.writes).isEqualTo(1);
    }

    @Test
    void shouldRetryOnNewLeaderWhenDrainedLeaderRejects() throws IOException {
        try (TestServer successor = new TestServer().start();
                RawClient client = follower.client()) {
            leader.kv.before = () -> {
                setFollowersLeader(Optional.of(successor.url()));
                return CompletableFuture.failedFuture(new ApiException(ErrorCode.DRAINING, "it is stopping"));
            };

            assertThat(client.put("/keys/a", "x").status()).isEqualTo(201);
            assertThat(successor.kv.writes).isEqualTo(1);
        }
    }

    @Test
    void shouldServeTheRequestItselfWhenItIsElected() throws Exception {
        setFollowersLeader(Optional.empty());
        Thread election = new Thread(() -> {
            Await.that(() -> follower.hasReceivedWrite());
            follower.kv.before = () -> CompletableFuture.completedFuture(null);
            follower.cluster.leader = new LeaderResponse("node1", "Leader", "node1:7000", follower.url(), 4);
        });
        election.start();
        try (RawClient client = follower.client()) {
            assertThat(client.put("/keys/a", "x").status()).isEqualTo(201);
        }
        election.join();
        assertThat(follower.kv.writes).isEqualTo(1);
    }

    @Test
    void shouldGiveUpWaitingWellBeforeTheRequestTimeout() throws IOException {
        setFollowersLeader(Optional.empty());
        long begun = System.nanoTime();
        try (RawClient client = follower.client()) {
            RawClient.Answer response = client.put("/keys/a", "x");
            assertThat(response.status()).isEqualTo(503);
            assertThat(response.json().path("error").asText()).contains("no leader");
        }
        // A request waits for half of the 2-second request timeout. At the timeout, the error would be TIMEOUT.
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(900));
    }

    @Test
    void shouldRelayLeaderError() throws IOException {
        leader.kv.before =
                () -> CompletableFuture.failedFuture(new ApiException(ErrorCode.NO_SPACE, "the disk is full"));
        try (RawClient client = follower.client()) {
            RawClient.Answer response = client.put("/keys/a", "x");
            assertThat(response.status()).isEqualTo(507);
            assertThat(response.code()).isEqualTo("NO_SPACE");
        }
    }

    @Test
    void shouldRateLimitOnlyOnTheReceivingNode() throws IOException {
        restartWithRateLimitedLeader(Optional.of(CLUSTER_TOKEN), Optional.of(CLUSTER_TOKEN));
        try (RawClient client = follower.client();
                RawClient direct = leader.client()) {
            for (int i = 0; i < 10 * RATE; i++) {
                assertThat(client.put("/keys/a", "x").status()).isEqualTo(201);
            }
            assertThat(hitsRateLimit(direct))
                    .as("direct requests are rate-limited")
                    .isTrue();
            assertThat(client.put("/keys/a", "x").status()).isEqualTo(201);
        }
    }

    @Test
    void shouldIgnoreForgedForwardingHeader() throws IOException {
        restartWithRateLimitedLeader(Optional.of(CLUSTER_TOKEN), Optional.of(CLUSTER_TOKEN));
        String foreignProof = ForwardingAuthenticator.of(List.of(new Secret("the token of other members")))
                .value();
        for (String forged : List.of("1", "true", "", CLUSTER_TOKEN, foreignProof)) {
            try (RawClient client = leader.client()) {
                assertThat(hitsRateLimit(client, "X-Raftkv-Forwarded: " + forged))
                        .as(forged)
                        .isTrue();
            }
        }
    }

    @Test
    void shouldRateLimitUnverifiedForwardedRequestsBySourceAddress() throws IOException {
        for (Optional<String> followerToken :
                List.of(Optional.<String>empty(), Optional.of("another token of members"))) {
            restartWithRateLimitedLeader(Optional.of(CLUSTER_TOKEN), followerToken);
            try (RawClient client = follower.client()) {
                assertThat(hitsRateLimit(client)).isTrue();
            }
        }
        restartWithRateLimitedLeader(Optional.empty(), Optional.empty());
        try (RawClient client = follower.client()) {
            assertThat(hitsRateLimit(client)).as("two nodes without a token").isTrue();
        }
    }

    private void restartWithRateLimitedLeader(Optional<String> leaderToken, Optional<String> followerToken)
            throws IOException {
        stop();
        leader = new TestServer().limits(1 << 20, 64, Duration.ofSeconds(10), RATE);
        leader.clusterToken = leaderToken;
        leader.start();
        follower = new TestServer().limits(1 << 20, 64, Duration.ofSeconds(2), 0);
        follower.clusterToken = followerToken;
        follower.start();
        setFollowersLeader(Optional.of(leader.url()));
    }

    /** Sends puts until one is rate-limited, and returns whether that happened. A slow machine needs more requests. */
    private static boolean hitsRateLimit(RawClient client, String... headers) throws IOException {
        for (int i = 0; i < 100 * RATE; i++) {
            if (client.put("/keys/a", "x", headers).status() == 429) {
                return true;
            }
        }
        return false;
    }

    @Test
    void shouldForwardCredentials() throws IOException {
        leader.close();
        leader = new TestServer();
        leader.authenticator = Tokens.authenticator();
        leader.start();
        setFollowersLeader(Optional.of(leader.url()));
        try (RawClient client = follower.client()) {
            assertThat(client.put("/keys/a", "x").status()).isEqualTo(401);
            assertThat(client.put("/keys/a", "x", "Authorization: Bearer " + Tokens.of("write"))
                            .status())
                    .isEqualTo(201);
        }
    }
}
