package io.raftkv.http.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.Role;
import io.raftkv.api.access.Grant;
import io.raftkv.auth.Tokens;
import io.raftkv.command.Bytes;
import io.raftkv.http.Await;
import io.raftkv.http.RawClient;
import io.raftkv.http.TestServer;
import io.raftkv.node.cluster.NotLeaderException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests {@code PUT /keys/{key}?wait=}, which queues a request until the key is absent and then acquires it as a lock.
 * The key {@code lock} is initially held with the value {@code first}, at revision 1.
 */
final class LockWaitQueueTest {
    private static final String IF_ABSENT = "If-None-Match: *";

    private final TestServer server = new TestServer();
    private final List<AutoCloseable> opened = new ArrayList<>(List.of(server));
    private RawClient client;

    private void start() throws IOException {
        client = client(server.start());
        server.kv.set("lock", "first");
    }

    @AfterEach
    void stop() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    @Test
    void shouldKeepQueuePositionWhenSessionRetries() throws IOException {
        start();
        client.post("/sessions", "");
        assertThat(client.put("/keys/lock?session=1&wait=1ms", "early", IF_ABSENT)
                        .status())
                .isEqualTo(412);
        enqueueWaiter("late");
        RawClient repeated = enqueueWaiterWith("session=1&wait=10m", "early");

        client.request("DELETE", "/keys/lock", null);

        assertThat(repeated.answer(false).status()).isEqualTo(201);
        assertThat(holder()).contains("early");
    }

    @Test
    void shouldServeWaitersInFifoOrderWithOneWriteEach() throws IOException {
        start();
        List<RawClient> waiters = List.of(enqueueWaiter("a"), enqueueWaiter("b"), enqueueWaiter("c"));

        long fencingToken = 1;
        for (RawClient next : waiters) {
            client.request("DELETE", "/keys/lock", null);
            fencingToken += 2;
            assertThat(next.answer(false).header("ETag")).isEqualTo("\"" + fencingToken + "\"");
        }

        assertThat(holder()).contains("c");
        assertThat(server.kv.asked).as("three deletes and three puts").hasValue(6);
    }

    @Test
    void shouldAcquireFreeKeyImmediatelyAndReturn412OnTimeout() throws IOException {
        start();

        assertThat(client.put("/keys/free?wait=10m", "v", IF_ABSENT).status()).isEqualTo(201);
        RawClient first = enqueueWaiter("a");
        RawClient.Answer second = client.put("/keys/lock?wait=50ms", "b", IF_ABSENT);

        assertThat(second.status()).isEqualTo(412);
        assertThat(second.header("ETag")).isEqualTo("\"1\"");
        client.request("DELETE", "/keys/lock", null);
        assertThat(first.answer(false).status()).isEqualTo(201);
    }

    @Test
    void shouldSkipDisconnectedWaiter() throws IOException {
        start();
        RawClient leaving = enqueueWaiter("gone");
        RawClient staying = enqueueWaiter("here");

        leaving.close();
        awaitWaiting(1);
        client.request("DELETE", "/keys/lock", null);

        assertThat(staying.answer(false).status()).isEqualTo(201);
        assertThat(holder()).contains("here");
    }

    @Test
    void shouldWaitBeyondRequestTimeoutOnLaggingFollower() throws IOException {
        TestServer leader = new TestServer().start();
        opened.add(leader);
        leader.kv.set("lock", "first");
        client = client(server.limits(1 << 20, 64, Duration.ofSeconds(1), 0).start());
        server.kv.beforeWrites =
                () -> CompletableFuture.failedFuture(new NotLeaderException(Optional.of(leader.url())));
        RawClient waiter = enqueueWaiter("a");
        Await.that(() -> leader.kv.asked.get() == 1);
        // This long poll only lets the 1-second request timeout pass.
        assertThat(client.get("/keys/other?wait=1100ms").status()).isEqualTo(404);

        // The lock is released on the leader. The follower then catches up with its creation and its release.
        leader.kv.clear();
        leader.kv.before = () -> new CompletableFuture<Boolean>().completeOnTimeout(true, 30, TimeUnit.MILLISECONDS);
        server.kv.set("lock", "first");
        server.kv.remove("lock");

        RawClient.Answer response = waiter.answer(false);
        assertThat(response.status()).as(response.text()).isEqualTo(201);
        assertThat(leader.kv.asked).as("the follower retried only once").hasValue(2);
    }

    @Test
    void shouldEndWaitWhenTokenIsRevokedOrNodeDrains() throws IOException {
        server.authenticator = Tokens.authenticator(server.tokens);
        start();
        String kept = server.tokens.issue(new Grant(Role.WRITE, "lock"));
        assertThat(client.put("/keys/other?wait=10m", "v", IF_ABSENT, kept).code())
                .isEqualTo("FORBIDDEN");
        RawClient revoked = enqueueWaiter("a", server.tokens.issue("brief", new Grant(Role.WRITE, "lock")));
        RawClient drained = enqueueWaiter("b", kept);

        server.tokens.revoke("brief").join();
        assertThat(revoked.answer(false).code()).isEqualTo("UNAUTHENTICATED");
        server.kv.refusal = Optional.of(new ApiException(ErrorCode.DRAINING, "drained"));
        assertThat(drained.answer(false).code()).isEqualTo("DRAINING");

        assertThat(holder()).contains("first");
    }

    @Test
    void shouldRejectInvalidWaitRequests() throws IOException {
        start();

        assertThat(client.put("/keys/lock?wait=1s", "v").text()).contains("needs the header If-None-Match: *");
        assertThat(client.put("/keys/lock?wait=1s", "v", "If-Match: \"1\"").status())
                .isEqualTo(400);
        assertThat(client.put("/keys/lock?wait=1s", "v".repeat(4097), IF_ABSENT).text())
                .contains("4096 bytes, the most that a request with 'wait' may have");
        assertThat(holder()).contains("first");
    }

    /** Sends a request for the lock, and returns its connection once the request is queued. */
    private RawClient enqueueWaiter(String value, String... headers) throws IOException {
        return enqueueWaiterWith("wait=10m", value, headers);
    }

    private RawClient enqueueWaiterWith(String query, String value, String... headers) throws IOException {
        AtomicInteger rounds = server.kv.rounds;
        int before = rounds.get();
        RawClient waiter = client(server);
        waiter.send("PUT /keys/lock?" + query + " HTTP/1.1\r\nHost: localhost\r\n" + IF_ABSENT + "\r\n"
                + String.join("\r\n", headers) + (headers.length == 0 ? "" : "\r\n")
                + "Content-Length: " + value.length() + "\r\n\r\n" + value);
        Await.that(() -> rounds.get() > before);
        return waiter;
    }

    private void awaitWaiting(int count) {
        Await.that(() -> {
            try {
                return client.get("/metrics").text().contains("\nraftkv_waiting_requests " + count + ".0\n");
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
    }

    private Optional<String> holder() {
        return server.kv.find(Bytes.utf8("lock")).map(found -> found.value().toUtf8());
    }

    private RawClient client(TestServer of) throws IOException {
        RawClient another = of.client();
        opened.add(another);
        return another;
    }
}
