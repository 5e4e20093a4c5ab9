package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that connect directly to the nodes lose no request in a rolling restart. {@code EtcdMembershipIT} covers gRPC. */
class PlannedStopIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private volatile boolean finished;

    @AfterEach
    void stopClients() {
        finished = true;
    }

    @Test
    void shouldServeWhileNotReadyAndFailNoRequest() throws IOException {
        // An election on a busy machine would fail writes.
        cluster.configureNewNodes(node -> node.set("raft.election_timeout", "3s"));
        cluster.voters(3);
        assertThat(Http.send("PUT", cluster.awaitLeader().url("/admin/consul"), "{}".getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(200);
        cluster.nodes().forEach(node -> node.getServed("/keys"));
        List<Client> clients = cluster.nodes().stream()
                .flatMap(node -> Stream.of(new Client(node, "/keys/"), new Client(node, "/v1/kv/")))
                .toList();

        for (TestNode node : List.of(cluster.awaitFollower(), cluster.awaitLeader())) {
            clients.forEach(Client::awaitSuccess);
            cluster.shell("kill -TERM " + node.pid());
            Await.that(
                    "the node reports its stop",
                    TestCluster.LEADER_WITHIN,
                    () -> node.get("/ready").text().contains("is stopping"));
            assertThat(node.put("late", "v").status()).isBetween(200, 201);
            assertThat(node.awaitExit()).isZero();
            cluster.awaitReady(node.start());
        }

        clients.forEach(Client::awaitSuccess);
    }

    /** Writes and reads at one node, without a pause. After a refused connection, it waits until the node is ready again. */
    private final class Client {
        private final TestNode node;
        private final String url;
        private final AtomicInteger successes = new AtomicInteger();
        private final CompletableFuture<Void> run;

        Client(TestNode node, String path) {
            this.node = node;
            this.url = node.url(path + node.id());
            this.run = CompletableFuture.runAsync(this::repeat, task -> DaemonThreads.start("client", task));
        }

        void awaitSuccess() {
            int before = successes.get();
            Await.that(url + " serves", TestCluster.LEADER_WITHIN, () -> successes.get() > before || run.isDone());
            run.getNow(null);
        }

        private void repeat() {
            while (!finished) {
                try {
                    assertThat(List.of(Http.send("PUT", url, new byte[1]), Http.send("GET", url, null)))
                            .as(url)
                            .allMatch(response -> response.status() < 300);
                    successes.incrementAndGet();
                } catch (ConnectException refused) {
                    Await.that(
                            node.id() + " is back",
                            TestCluster.LEADER_WITHIN.multipliedBy(2),
                            () -> finished || node.get("/ready").status() == 200);
                } catch (IOException e) {
                    throw new UncheckedIOException(url, e);
                }
            }
        }
    }
}
