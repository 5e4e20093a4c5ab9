package io.raftkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.StepType;
import io.raftkv.command.TransactionStep;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.NotLeaderException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the Consul API under failures that a real cluster cannot produce on demand. */
final class ConsulFailuresTest {
    private static final String READ_TRANSACTION = "[{\"KV\":{\"Verb\":\"get-tree\",\"Key\":\"a\"}}]";

    private final TestServer server = new TestServer();
    private final TestServer leader = new TestServer();
    private RawClient client;

    private void start() throws IOException {
        client = startWithConsulApi(server).client();
    }

    private static TestServer startWithConsulApi(TestServer node) throws IOException {
        node.transactions.apply(new Command.EnableConsul(Bytes.utf8("dc1")));
        return node.start();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
        leader.close();
    }

    @Test
    void shouldTranslateLocalAndForwardedServerErrorsTo500() throws IOException {
        server.limits(1 << 20, 64, Duration.ofSeconds(2), 0);
        start();
        startWithConsulApi(leader);
        server.kv.beforeWrites =
                () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(leader.url())));
        for (ErrorCode code : ErrorCode.values()) {
            if (code.httpStatus() > 501) {
                server.kv.before = () -> failure(code);
                leader.kv.before = () -> failure(code);
                assertError(client.get("/v1/kv/a"), 500, code + ": injected");
                // A request that the leader rejects with either of these codes waits for the next leader instead.
                if (code != ErrorCode.NO_LEADER && code != ErrorCode.DRAINING) {
                    assertError(client.put("/v1/kv/a", ""), 500, code + ": injected");
                }
            }
        }
    }

    @Test
    void shouldReadNamedKeysInATransactionWhileListsFail() throws IOException {
        start();
        server.transactions.set("a", "1");
        server.transactions.beforeScan = () -> failure(ErrorCode.OVERLOADED);

        assertThat(client.put("/v1/txn", READ_TRANSACTION.replace("get-tree", "get"))
                        .status())
                .isEqualTo(200);
        assertThat(client.put("/v1/txn", READ_TRANSACTION).status()).isEqualTo(500);
    }

    @Test
    void shouldReportTimeoutsAs500() throws IOException {
        server.limits(1 << 20, 64, Duration.ofMillis(200), 0);
        server.kv.before = CompletableFuture::new;
        start();
        assertError(client.get("/v1/kv/a"), 500, "TIMEOUT");
        assertThat(client.put("/v1/kv/a", "").status()).isEqualTo(500);
    }

    @Test
    void shouldRepeatReadAfterElection() throws IOException {
        start();
        client.put("/v1/kv/a", "v");
        server.cluster.leader = new LeaderResponse("node2", "Follower", "node2:7000", server.url(), 3);
        String blocking =
                "/v1/kv/a?keys&wait=300ms&index=" + client.get("/v1/kv/a?keys").header("X-Consul-Index");
        for (String target : List.of("/v1/kv/a", "/v1/session/list", blocking)) {
            // The first and third ReadIndex rounds fail. For the blocking query, the third starts its watch.
            AtomicInteger rounds = new AtomicInteger();
            server.kv.before = () -> Set.of(1, 3).contains(rounds.incrementAndGet())
                    ? failure(ErrorCode.NO_LEADER)
                    : CompletableFuture.completedFuture(null);
            RawClient.Answer response = client.get(target);
            assertThat(response.status()).as(target).isEqualTo(200);
            assertThat(response.headers()).containsKey("x-consul-index");
        }
    }

    @Test
    void shouldCatchUpBeforeStaleReadReportsAbsence() throws IOException {
        start();
        TransactionStep missed =
                new TransactionStep(StepType.SET, Bytes.utf8("a"), Bytes.EMPTY, 0, 0, TransactionStep.NO_SESSION);
        server.kv.before = () ->
                CompletableFuture.completedFuture(server.transactions.apply(new Command.Transaction(List.of(missed))));
        assertThat(client.get("/v1/kv/a?keys&stale").text()).isEqualTo("[\"a\"]");
    }

    @Test
    void shouldAdviseOnlyReadsThatWorkWithoutLeader() throws IOException {
        start();
        client.put("/v1/kv/a", "v");
        server.kv.before = () ->
                CompletableFuture.failedFuture(new ApiException(ErrorCode.TIMEOUT, LeaderTracker.STALE_READ_ADVICE));

        assertError(client.get("/v1/kv/a?keys"), 500, "use ?stale to read");
        assertError(client.get("/v1/kv/a?keys&stale&index=1"), 500, "use ?stale without index");
        assertError(client.get("/v1/kv/b?keys&stale"), 500, "retry later");
        RawClient.Answer advised = client.get("/v1/kv/a?keys&stale");
        assertThat(advised.status()).isEqualTo(200);
        assertThat(advised.header("X-Consul-LastContact")).as("an unknown age").isEqualTo("2147483647");
    }

    @Test
    void shouldKeepReadOnlyTransactionOutOfLogAndRecheckItsToken() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        String token = server.tokens.issue(Grant.of(Role.READ));
        server.kv.beforeWrites = () -> failure(ErrorCode.INTERNAL);
        start();
        assertThat(client.put("/v1/txn", READ_TRANSACTION, token).status()).isEqualTo(200);
        server.kv.before = () -> CompletableFuture.runAsync(server.tokens::revokeAll);
        assertError(client.put("/v1/txn", READ_TRANSACTION, token), 403, "ACL not found");
    }

    @Test
    void shouldCountOnlyBlockingQueriesAsStreams() throws IOException {
        server.streamsMax = 0;
        start();
        assertError(client.get("/v1/kv/a?index=1"), 500, "OVERLOADED");
        assertThat(client.get("/v1/kv/a?wait=1m&index=0").status()).isEqualTo(404);
    }

    @Test
    void shouldRejectBlockingQueryWithoutWatches() throws IOException {
        server.watchLimits = Optional.empty();
        start();
        assertError(client.get("/v1/kv/a?index=1"), 500, "watch.history is 0");
    }

    @Test
    void shouldKeepStatusAndHeaderOfRateLimit() throws IOException {
        server.kv.before = () -> failure(ErrorCode.RATE_LIMITED);
        start();
        RawClient.Answer response = client.get("/v1/kv/a");
        assertError(response, 429, "injected");
        assertThat(response.headers()).containsKey("retry-after");
    }

    @Test
    void shouldReportUnknownOutcomeOfPartlyAppliedRecursiveDelete() throws IOException {
        server.limits(1 << 20, 64, Duration.ofSeconds(2), 0);
        start();
        startWithConsulApi(leader);
        leader.kv.beforeWrites = () -> failure(ErrorCode.OVERLOADED);

        for (ApiException cause : List.of(
                new NotLeaderException(Optional.empty()),
                new NotLeaderException(Optional.of(leader.url())),
                new ApiException(ErrorCode.DRAINING, "injected"))) {
            failSecondPartOfDelete(server, cause);
            assertError(client.request("DELETE", "/v1/kv/k?recurse", Exchange.EMPTY), 500, "OUTCOME_UNKNOWN");
        }
    }

    @Test
    void shouldRelayUnknownOutcomeOfForwardedRecursiveDelete() throws IOException {
        start();
        startWithConsulApi(leader);
        server.kv.beforeWrites =
                () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(leader.url())));
        failSecondPartOfDelete(leader, new NotLeaderException(Optional.empty()));

        assertError(client.request("DELETE", "/v1/kv/k?recurse", Exchange.EMPTY), 500, "OUTCOME_UNKNOWN");
    }

    @Test
    void shouldCompleteRecursiveDeleteOnNextLeader() throws IOException {
        start();
        startWithConsulApi(leader);
        failSecondPartOfDelete(server, new NotLeaderException(Optional.of(leader.url())));

        assertThat(client.request("DELETE", "/v1/kv/k?recurse", Exchange.EMPTY).text())
                .isEqualTo("true");
    }

    /** Stores more keys than one log entry deletes, and fails every write after the first. */
    private static void failSecondPartOfDelete(TestServer node, ApiException cause) {
        for (int i = 0; i <= 10_000; i++) {
            node.transactions.apply(new Command.Transaction(List.of(new TransactionStep(
                    StepType.SET, Bytes.utf8("k" + i), Bytes.EMPTY, 0, 0, TransactionStep.NO_SESSION))));
        }
        AtomicInteger writes = new AtomicInteger();
        node.kv.beforeWrites = () -> writes.incrementAndGet() == 1
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(cause);
    }

    private static CompletableFuture<?> failure(ErrorCode code) {
        return CompletableFuture.failedFuture(new ApiException(code, "injected"));
    }

    private static void assertError(RawClient.Answer response, int status, String text) {
        assertThat(response.text()).contains(text);
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.header("Content-Type")).startsWith("text/plain");
    }
}
