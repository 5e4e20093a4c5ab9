package io.raftkv.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.campaign.Campaign;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.Server;
import io.raftkv.it.cluster.TestResponse;
import io.raftkv.util.DaemonThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Clients that compete for one lock, and one client that polls keys and sessions until they expire. A session's TTL
 * counts from the moment that its last acknowledged renewal was sent. All clients share this machine's clock, so they
 * can detect an early expiry, and two simultaneous holders.
 */
final class LockWorkload implements AutoCloseable {
    private static final int HOLDERS = 3;
    private static final String LOCK = "/keys/held/lock";
    private static final String CONSUL_LOCK = "/v1/kv/held/lock";
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(1500);
    private static final long PAUSE_NANOS =
            Duration.ofMillis(Campaign.scaled(250, 100)).toNanos();
    private static final Duration FINISHED_WITHIN = Duration.ofSeconds(90);

    private final Supplier<List<? extends Server>> servers;
    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private final Queue<Tenure> tenures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger observedExpiries = new AtomicInteger();
    private final AtomicInteger consulTenures = new AtomicInteger();
    private volatile boolean finishing;
    private volatile boolean closed;

    /**
     * The period from the response that granted the lock until its holder stopped relying on the lock.
     *
     * @param token the fencing token
     */
    private record Tenure(long token, long fromNanos, long untilNanos) {}

    /** @param servers supplies the current members */
    LockWorkload(Supplier<List<? extends Server>> servers, long seed, boolean consulApi) {
        this.servers = servers;
        for (int i = 0; i <= HOLDERS; i++) {
            Client client = new Client(new Random(seed * 31 + i));
            Consumer<Client> round = i == HOLDERS
                    ? Client::awaitExpiry
                    : consulApi && i == 0 ? Client::takeConsulTurn : Client::takeATurn;
            clients.add(CompletableFuture.runAsync(
                    () -> {
                        while (!finishing) {
                            round.accept(client);
                        }
                    },
                    task -> DaemonThreads.start("holder", task)));
        }
    }

    /** Stops the clients, checks fencing tokens, mutual exclusion and eventual expiry, and returns a summary. */
    String verify() {
        Await.that(
                "the lock has had several holders, and keys have ended",
                FINISHED_WITHIN,
                () -> (tenures.size() > 1 && observedExpiries.get() > 0)
                        || clients.stream().anyMatch(CompletableFuture::isDone));
        finishing = true;
        Await.that(
                "all keys and sessions have ended",
                FINISHED_WITHIN,
                () -> clients.stream().allMatch(CompletableFuture::isDone));
        clients.forEach(CompletableFuture::join);
        List<Tenure> inOrder =
                tenures.stream().sorted(Comparator.comparingLong(Tenure::token)).toList();
        for (int i = 1; i < inOrder.size(); i++) {
            Tenure earlier = inOrder.get(i - 1);
            assertThat(inOrder.get(i).token()).as("a number was given twice").isGreaterThan(earlier.token());
            assertThat(inOrder.get(i).fromNanos() - earlier.untilNanos())
                    .as("nanoseconds from %s to the next number's %s", earlier, inOrder.get(i))
                    .isPositive();
        }
        return inOrder.size() + " holders (" + consulTenures + " through the Consul API), " + observedExpiries
                + " sessions seen to end";
    }

    @Override
    public void close() {
        finishing = true;
        closed = true;
    }

    private final class Client {
        private final Random random;
        private String session;
        private long ttlNanos;
        /** The time before which the session must not expire. */
        private long safeUntil;

        Client(Random random) {
            this.random = random;
        }

        /**
         * One in three holders simulates a crash: it does not release the lock, and relies on it until the TTL ends.
         */
        void takeATurn() {
            if (!createSession()) {
                return;
            }
            Optional<Long> token = Optional.empty();
            while (token.isEmpty() && !finishing && renew()) {
                token = acquire();
            }
            long from = System.nanoTime();
            if (token.isEmpty() || from - safeUntil >= 0) {
                return;
            }
            for (int writes = 1 + random.nextInt(6); writes > 0 && renew(); writes--) {
                sendFencedBatch(token.get()).ifPresent(response -> {
                    if (response.status() != 200) {
                        requireTtlElapsed(safeUntil, "a holder that was told " + response);
                    }
                });
                pause();
            }
            boolean dies = random.nextInt(3) == 0;
            tenures.add(new Tenure(token.get(), from, dies ? safeUntil : Math.min(System.nanoTime(), safeUntil)));
            if (!dies
                    && send("DELETE", "/sessions?session=" + session, null)
                            .filter(LockWorkload::isSuccess)
                            .isPresent()) {
                sendFencedBatch(token.get())
                        .ifPresent(late -> assertThat(late.status())
                                .as("a write with an old number")
                                .isEqualTo(412));
            }
        }

        /** Acquires the same lock through the Consul API, and relies on it for twice the TTL, as Patroni does. */
        void takeConsulTurn() {
            ttlNanos = Duration.ofSeconds(2).toNanos();
            Optional<String> id = send(
                            "PUT", "/v1/session/create", "{\"TTL\":\"1s\",\"Behavior\":\"delete\",\"LockDelay\":0}")
                    .map(response -> response.json().path("ID").asText());
            while (id.isPresent() && !finishing) {
                safeUntil = System.nanoTime() + ttlNanos;
                if (send("PUT", "/v1/session/renew/" + id.get(), null)
                        .filter(LockWorkload::isSuccess)
                        .isEmpty()) {
                    return;
                }
                Optional<JsonNode> held = send("PUT", CONSUL_LOCK + "?acquire=" + id.get(), "")
                        .flatMap(acquired -> send("GET", CONSUL_LOCK, null))
                        .filter(LockWorkload::isSuccess)
                        .map(response -> response.json().get(0));
                if (held.isEmpty()) {
                    continue;
                }
                long index = held.get().path("ModifyIndex").asLong();
                if (held.get().path("Session").asText().equals(id.get())) {
                    tenures.add(new Tenure(index, System.nanoTime(), safeUntil));
                    consulTenures.incrementAndGet();
                    return;
                }
                send("GET", CONSUL_LOCK + "?wait=400ms&index=" + index, null);
            }
        }

        private Optional<Long> acquire() {
            Optional<TestResponse> response =
                    send("PUT", LOCK + "?wait=400ms&session=" + session, "", "If-None-Match", "*");
            if (response.filter(LockWorkload::isSuccess).isEmpty()) { // an earlier request may have taken it
                response = send("GET", LOCK, null)
                        .filter(found -> session.equals(found.headers().get("x-raftkv-session")));
            }
            return response.map(TestResponse::revision);
        }

        private Optional<TestResponse> sendFencedBatch(long token) {
            return send("POST", "/batch", "{\"conditions\":[{\"key\":\"held/lock\",\"revision\":" + token + "}]}");
        }

        void awaitExpiry() {
            if (!createSession()) {
                return;
            }
            String prefix = "held/" + session + "/";
            long keySafeUntil = System.nanoTime() + Duration.ofSeconds(2).toNanos();
            String batch = """
                    {"operations": [
                      {"op": "put", "key": "PREFIXa", "value": "", "session": "ID"},
                      {"op": "put", "key": "PREFIXb", "value": "", "session": "ID"},
                      {"op": "put", "key": "PREFIXttl", "value": "", "ttl": "2s"}]}
                    """.replace("PREFIX", prefix).replace("ID", session);
            if (send("POST", "/batch", batch).filter(LockWorkload::isSuccess).isEmpty()) {
                return;
            }
            for (int look = 0, renewals = random.nextInt(10); !closed; look++) {
                if (look < renewals) {
                    renew();
                }
                Optional<String> keys = send("GET", "/keys?prefix=" + prefix, null)
                        .map(response -> response.json().path("keys").toString());
                if (keys.isPresent() && areGone(keys.get(), keySafeUntil)) {
                    observedExpiries.incrementAndGet();
                    return;
                }
                pause();
            }
        }

        private boolean areGone(String keys, long keySafeUntil) {
            assertThat(keys.contains("/a\""))
                    .as("the keys of a session vanish together: %s", keys)
                    .isEqualTo(keys.contains("/b\""));
            if (!keys.contains("/a\"")) {
                requireTtlElapsed(safeUntil, "the keys of session " + session);
            }
            if (!keys.contains("/ttl\"")) {
                requireTtlElapsed(keySafeUntil, "a key with a ttl");
            }
            return keys.equals("[]");
        }

        private boolean createSession() {
            int seconds = 2 + random.nextInt(2);
            ttlNanos = Duration.ofSeconds(seconds).toNanos();
            safeUntil = System.nanoTime() + ttlNanos;
            Optional<TestResponse> opened = send("POST", "/sessions?ttl=" + seconds + "s", null);
            opened.ifPresent(
                    response -> session = response.json().path("session").asText());
            return opened.isPresent();
        }

        /** @return false if the session can no longer be relied on */
        private boolean renew() {
            long sent = System.nanoTime();
            Optional<TestResponse> response = send("PUT", "/sessions?session=" + session, null);
            if (response.filter(LockWorkload::isSuccess).isPresent()) {
                safeUntil = sent + ttlNanos;
            }
            return System.nanoTime() - safeUntil < 0;
        }

        /** Sends a request to a random node, and returns empty if that node is unavailable. */
        private Optional<TestResponse> send(String method, String target, String body, String... headers) {
            List<? extends Server> now = servers.get();
            String url = now.get(random.nextInt(now.size())).url(target);
            try {
                byte[] bytes = body == null ? null : body.getBytes(StandardCharsets.UTF_8);
                TestResponse response = Http.send(RESPONSE_TIMEOUT, method, url, bytes, headers);
                boolean consul = target.startsWith("/v1/");
                assertThat(response.status())
                        .as("%s %s: %s", method, url, response)
                        .isNotIn(400, consul ? 503 : 500);
                String code = consul ? "" : response.code();
                if (code.equals("SESSION_LOST")) {
                    requireTtlElapsed(safeUntil, "session " + session);
                }
                if (response.status() < 500 && !code.equals("UNKNOWN_PATH")) { // of a version without sessions
                    return Optional.of(response);
                }
            } catch (IOException unanswered) {
                // Treated like an unavailable node.
            }
            pause();
            return Optional.empty();
        }
    }

    /** Checks that an expiry that was just observed did not happen early. */
    private static void requireTtlElapsed(long safeUntilNanos, String description) {
        assertThat(Duration.ofNanos(safeUntilNanos - System.nanoTime()))
                .as("the time that was still promised to %s", description)
                .isLessThanOrEqualTo(Duration.ZERO);
    }

    private static boolean isSuccess(TestResponse response) {
        return response.status() < 300;
    }

    private static void pause() {
        LockSupport.parkNanos(PAUSE_NANOS);
    }
}
