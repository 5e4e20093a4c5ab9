package io.raftkv.it.budget;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.auth.Tokens;
import io.raftkv.http.endpoint.AllRoutes;
import io.raftkv.http.etcd.EtcdRoutes;
import io.raftkv.it.budget.HeavyRequests.HeavyRequest;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TokenAdministrator;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** No route lets 64 connections of one client exhaust the heap of the smallest agent, or keep another client out. */
final class RouteBudgetIT {
    private static final int CONNECTIONS = 64;

    private static final long EXPIRY = Instant.now().getEpochSecond() + 7200;
    private static final String HEAVY = Tokens.until("admin", EXPIRY);
    private static final String[] OTHER = {"Authorization", "Bearer " + Tokens.ofWriter("other", "", EXPIRY)};

    /** The other client pauses for this long between its requests, to leave the CPU to the load. */
    private static final long OTHER_PAUSE_MILLIS = 100;

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final Map<String, Integer> etcdPorts = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private int otherKeys;

    @BeforeEach
    void configure() {
        cluster.configureNewNodes(node -> node.set("limits.memory", "128MiB")
                .set("auth.enabled", "true")
                .set("etcd.addr", "127.0.0.1:" + etcdPorts.computeIfAbsent(node.id(), id -> FreePorts.next()))
                // The launcher chooses the heap and the collector, as it does in production.
                .setEnvironment("JAVA_OPTS", "-Draftkv.helloMillis=1000")
                .setEnvironment("RAFTKV_JWT_SECRET", Tokens.SECRET)
                .setEnvironment("RAFTKV_AUTH__CLUSTER_TOKEN", "the-token-of-the-members"));
    }

    @AfterEach
    void stopClients() {
        threads.shutdownNow();
    }

    @Test
    void shouldListRequestsForEveryRoute() {
        assertThat(HeavyRequests.byRoute(true).keySet())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(AllRoutes.list().stream(), new EtcdRoutes(null).list().stream())
                                .map(route -> route.method() + " " + route.template())
                                .toList());
    }

    @Test
    void shouldSurviveEveryRouteOnOneNode() throws IOException {
        sendAll(cluster.voters(1).get(0), HeavyRequests.byRoute(false));
    }

    @Test
    @Tag("release-processes")
    void shouldSurviveEveryRouteThroughAFollower() throws IOException {
        cluster.voters(3);
        sendAll(cluster.awaitFollower(), HeavyRequests.byRoute(true));
    }

    @Test
    @Tag("release-processes")
    void shouldServeTheLargestReadsWith256MiB() throws IOException {
        cluster.configureNewNodes(node -> node.set("limits.memory", "256MiB"));
        TestNode node = cluster.voters(1).get(0);
        fill(node);
        prepare(node, "PUT /keys/medium", "x".repeat(8000));
        String transaction = HeavyRequests.array("[%s]", 7, "{\"KV\":{\"Verb\":\"get\",\"Key\":\"large/0\"}}");
        String batchGet = HeavyRequests.array("{\"keys\":[%s]}", 1000, "\"medium\"");

        assertThat(send(node, CONNECTIONS, request("PUT", "/v1/txn", transaction)))
                .containsKey("200");
        assertThat(send(node, 900, request("POST", "/batch/get", batchGet))).containsKey("200");
    }

    private static HeavyRequest request(String method, String path, String body) {
        return new HeavyRequest(path, "200", client -> client.http(method, path, body.getBytes(UTF_8), true));
    }

    private void sendAll(TestNode node, Map<String, List<HeavyRequest>> byRoute) throws IOException {
        fill(node);
        SoftAssertions softly = new SoftAssertions();
        for (List<HeavyRequest> requests : byRoute.values()) {
            for (HeavyRequest request : requests) {
                softly.assertThat(send(node, CONNECTIONS, request))
                        .as(request.description())
                        .containsKey(request.expected());
            }
        }
        softly.assertAll();
        cluster.nodes().forEach(each -> assertThat(each.logText()).doesNotContain("OutOfMemoryError", "\tat "));
    }

    /** Sends copies of a request at once, checks the other client meanwhile, and counts the outcomes. */
    private Map<String, Long> send(TestNode node, int copies, HeavyRequest request) throws IOException {
        long startNanos = System.nanoTime();
        List<CompletableFuture<String>> outcomes;
        try (HeavyClient heavy = HeavyClient.connect(node.httpPort(), etcdPorts.get(node.id()), HEAVY)) {
            outcomes = Stream.generate(() ->
                            CompletableFuture.supplyAsync(() -> request.send().apply(heavy), threads))
                    .limit(copies)
                    .toList();
            CompletableFuture<Void> all = CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new));
            do {
                requireOtherClientServed(node, request);
                all.copy()
                        .completeOnTimeout(null, OTHER_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                        .join();

            } while (!all.isDone());
        }
        Map<String, Long> counts = outcomes.stream()
                .collect(Collectors.groupingBy(CompletableFuture::join, TreeMap::new, Collectors.counting()));
        System.out.println(
                request.description() + ": " + counts + " in " + (System.nanoTime() - startNanos) / 1_000_000 + " ms");
        assertThat(cluster.alive())
                .as("the nodes that survive " + request.description())
                .isEqualTo(cluster.nodes());
        return counts;
    }

    /** Uses a new key, so that the get is not served from the cache. */
    private void requireOtherClientServed(TestNode node, HeavyRequest request) throws IOException {
        String key = "other/" + otherKeys++;
        try {
            assertThat(node.put(key, "value", OTHER).toString())
                    .as("a put during " + request.description())
                    .startsWith("201");
            assertThat(node.get("/keys/" + key, OTHER).toString())
                    .as("a get during " + request.description())
                    .isEqualTo("200 value");
        } catch (IOException e) {
            throw new IOException("no response during " + request.description() + ": " + node.logTail(), e);
        }
    }

    private void fill(TestNode node) {
        prepare(node, "PUT /admin/consul", "{}");
        prepare(node, "PUT /admin/revisions", "{}");
        prepare(node, "PUT /keys/escaped", HeavyRequests.ESCAPED_VALUE);
        for (int i = 0; i < HeavyRequests.LARGE_KEYS; i++) {
            prepare(node, "PUT /keys/large/" + i, HeavyRequests.LARGE_VALUE);
            prepare(node, "GET /keys/large/" + i, null);
        }
        prepare(
                node,
                "POST /batch",
                IntStream.range(0, HeavyRequests.SMALL_KEYS)
                        .mapToObj("{\"op\":\"put\",\"key\":\"small/%d\",\"value\":\"v\"}"::formatted)
                        .collect(Collectors.joining(",", "{\"operations\":[", "]}")));
    }

    private static void prepare(TestNode node, String request, String body) {
        node.await(
                request,
                Duration.ofMinutes(1),
                () -> TokenAdministrator.send(node, HEAVY, request, body).status() < 300);
    }
}
