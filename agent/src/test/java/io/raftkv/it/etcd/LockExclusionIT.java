package io.raftkv.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Json;
import io.raftkv.campaign.Campaign;
import io.raftkv.it.clients.EtcdClient;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.FreePorts;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients of the native, Consul and etcd APIs repeat their lock calls on several nodes, and cancel the other calls once one call has
 * succeeded. A paused node processes its calls and cancellations late and out of order. No session expires, so a second holder is a fault.
 */
@Tag("seeded")
final class LockExclusionIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /** The requests that each node serves after the pause, in which it would hand the lock to a second client. */
    private static final int ROUND_TRIPS = 20;

    private enum Api {
        NATIVE,
        CONSUL,
        ETCD
    }

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private final Map<String, String> etcdAddresses = new HashMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private int locks;

    @AfterEach
    void stopClients() {
        threads.shutdownNow();
    }

    @Test
    void shouldNeverGrantALockToTwoClients() throws Exception {
        cluster.configureNewNodes(node ->
                node.set("etcd.addr", etcdAddresses.computeIfAbsent(node.id(), id -> "127.0.0.1:" + FreePorts.next())));
        cluster.voters(3);
        EtcdClient.enableApi(cluster.awaitLeader());
        request("PUT", cluster.awaitLeader().url("/admin/consul"), "");

        Campaign.of("locks", 1, 20).forEachSeed(seed -> {
            Random random = new Random(seed);
            for (Api api : Api.values()) {
                contend(api, cluster.awaitFollower(), random);
                contend(api, cluster.awaitLeader(), random);
            }
        });
    }

    private void contend(Api api, TestNode paused, Random random) throws Exception {
        String lock = "lock" + locks++;
        List<TestNode> running = new ArrayList<>(cluster.nodes());
        running.remove(paused);
        Collections.shuffle(running, random);
        Client first = new Client(api, lock, running.get(0));
        awaitHolder(List.of(first), running, random);
        List<Client> waiters = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Client waiter = new Client(api, lock, running.get(i));
            waiters.add(waiter);
            for (TestNode node : List.of(running.get(i), paused)) {
                waiter.startAcquire(node);
                sendUnrelatedWrites(node, 3);
            }
        }
        assertThat(waiters).as("%s: the clients behind the first holder", api).noneMatch(waiter -> waiter.granted);

        paused.pause();
        waiters.get(random.nextInt(2)).startAcquire(paused);
        first.release();
        Client holder = awaitHolder(waiters, running, random);
        waiters.remove(holder);
        paused.resume();
        for (TestNode node : cluster.nodes()) {
            waiters.get(0).startAcquire(node);
            sendUnrelatedWrites(node, ROUND_TRIPS);
        }
        assertThat(waiters.get(0).granted)
                .as("%s: a second holder after a pause of %s", api, paused.id())
                .isFalse();

        holder.release();
        awaitHolder(waiters, running, random).release();
    }

    /** Repeats the clients' calls until one client has the lock, and then cancels that client's other calls. */
    private static Client awaitHolder(List<Client> clients, List<TestNode> nodes, Random random) {
        Client holder = Await.until("a client has the lock", TIMEOUT, () -> {
            for (Client client : clients) {
                if (client.granted) {
                    return client;
                }
                if (nodes.stream().noneMatch(client::isWaitingOn)) {
                    client.startAcquire(nodes.get(random.nextInt(nodes.size())));
                }
            }
            return null;
        });
        holder.calls.values().forEach(calls -> calls.forEach(call -> call.cancel(true)));
        return holder;
    }

    private void sendUnrelatedWrites(TestNode node, int count) {
        for (int i = 0; i < count; i++) {
            request("PUT", node.url("/keys/unrelated"), "");
        }
    }

    /** Retries until the request succeeds, or finds that an earlier attempt has ended its session. */
    private String request(String method, String url, String json) {
        return Await.until(method + " " + url, TIMEOUT, () -> {
            HttpResponse<String> response = send(builder(method, url, json).timeout(Duration.ofSeconds(3)));
            boolean gone = response.body().matches("(?s).*(SESSION_LOST|lease not found).*");
            if (response.statusCode() >= 300 && !gone) {
                throw new IOException(response.body());
            }
            return response.body();
        });
    }

    private static HttpRequest.Builder builder(String method, String url, String json) {
        return HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.ofString(GatewayClient.expand(json)));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private String gateway(TestNode node, String path) {
        return "http://" + etcdAddresses.get(node.id()) + "/v3/" + path;
    }

    /** A session or lease that wants one lock. */
    private final class Client {
        private final Api api;
        private final String lock;
        private final TestNode home;
        private final String session;
        private final Map<TestNode, List<Future<?>>> calls = new HashMap<>();
        private volatile boolean granted;

        Client(Api api, String lock, TestNode home) throws IOException {
            this.api = api;
            this.lock = lock;
            this.home = home;
            String created = switch (api) {
                case NATIVE -> request("POST", home.url("/sessions?ttl=5m"), "");
                case CONSUL -> request("PUT", home.url("/v1/session/create"), "{'TTL':'5m','LockDelay':'0s'}");
                case ETCD -> request("POST", gateway(home, "lease/grant"), "{'TTL':300}");
            };
            this.session = Json.mapper()
                    .readTree(created)
                    .required(api == Api.NATIVE ? "session" : "ID")
                    .asText();
        }

        void startAcquire(TestNode node) {
            calls.computeIfAbsent(node, first -> new ArrayList<>()).add(threads.submit(() -> {
                if (acquire(node)) {
                    granted = true;
                }
                return null;
            }));
        }

        boolean isWaitingOn(TestNode node) {
            return calls.getOrDefault(node, List.of()).stream().anyMatch(call -> !call.isDone());
        }

        private boolean acquire(TestNode node) throws IOException, InterruptedException {
            String key = node.url("/keys/" + lock);
            return switch (api) {
                // After an error, the key's value shows whether an earlier call has succeeded.
                case NATIVE ->
                    send(builder("PUT", key + "?wait=2s&session=" + session, session)
                                                    .header("If-None-Match", "*"))
                                            .statusCode()
                                    == 201
                            || send(builder("GET", key, "")).body().equals(session);
                case CONSUL ->
                    send(builder("PUT", node.url("/v1/kv/" + lock + "?acquire=" + session), ""))
                            .body()
                            .strip()
                            .equals("true");
                case ETCD ->
                    send(builder(
                                    "POST",
                                    gateway(node, "lock/lock"),
                                    "{'name':<%s>,'lease':%s}".formatted(lock, session)))
                            .body()
                            .contains("\"key\"");
            };
        }

        void release() {
            switch (api) {
                case NATIVE -> request("DELETE", home.url("/sessions?session=" + session), "");
                case CONSUL -> request("PUT", home.url("/v1/session/destroy/" + session), "");
                case ETCD -> request("POST", gateway(home, "lease/revoke"), "{'ID':%s}".formatted(session));
            }
        }
    }
}
