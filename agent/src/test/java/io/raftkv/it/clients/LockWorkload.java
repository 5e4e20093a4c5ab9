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
 * Clients that take turns at one lock, and one that lets keys and sessions run out while it looks at them. They keep the rule
 * that a session counts from the sending of its last confirmed renewal. All of them share this machine's clock, so they can
 * judge whether anything ended before that, and whether two held the lock at once.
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
    private final AtomicInteger seenToEnd = new AtomicInteger();
    private final AtomicInteger consulTenures = new AtomicInteger();
    private volatile boolean finishing;
    private volatile boolean closed;

    /** From the answer that granted the lock until its holder stopped relying on it. */
    private record Tenure(long fence, long fromNanos, long untilNanos) {}

    /** @param servers the members at the time of asking */
    LockWorkload(Supplier<List<? extends Server>> servers, long seed, boolean consulApi) {
        this.servers = servers;
        for (int i = 0; i <= HOLDERS; i++) {
            Client client = new Client(new Random(seed * 31 + i));
            Consumer<Client> round =
                    i == HOLDERS ? Client::letRunOut : consulApi && i == 0 ? Client::takeConsulTurn : Client::takeATurn;
            clients.add(CompletableFuture.runAsync(
                    () -> {
                        while (!finishing) {
                            round.accept(client);
                        }
                    },
                    task -> DaemonThreads.start("holder", task)));
        }
    }

    /** Fails if a promise was broken, or if something never ends in a cluster that is well. @return what they did */
    String judge() {
        Await.that(
                "the lock has had several holders, and keys have ended",
                FINISHED_WITHIN,
                () -> (tenures.size() > 1 && seenToEnd.get() > 0)
                        || clients.stream().anyMatch(CompletableFuture::isDone));
        finishing = true;
        Await.that(
                "all keys and sessions have ended",
                FINISHED_WITHIN,
                () -> clients.stream().allMatch(CompletableFuture::isDone));
        clients.forEach(CompletableFuture::join);
        List<Tenure> inOrder =
                tenures.stream().sorted(Comparator.comparingLong(Tenure::fence)).toList();
        for (int i = 1; i < inOrder.size(); i++) {
            Tenure earlier = inOrder.get(i - 1);
            assertThat(inOrder.get(i).fence()).as("a number was given twice").isGreaterThan(earlier.fence());
            assertThat(inOrder.get(i).fromNanos() - earlier.untilNanos())
                    .as("nanoseconds from %s to the next number's %s", earlier, inOrder.get(i))
                    .isPositive();
        }
        return inOrder.size() + " holders (" + consulTenures + " through the Consul API), " + seenToEnd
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
        /** Up to which the session is promised to live. */
        private long safeUntil;

        Client(Random random) {
            this.random = random;
        }

        /** One in three holders dies: it releases nothing, and relies on the lock for as long as it may. */
        void takeATurn() {
            if (!open()) {
                return;
            }
            Optional<Long> fence = Optional.empty();
            while (fence.isEmpty() && !finishing && renew()) {
                fence = acquire();
            }
            long from = System.nanoTime();
            if (fence.isEmpty() || from - safeUntil >= 0) {
                return;
            }
            for (int writes = 1 + random.nextInt(6); writes > 0 && renew(); writes--) {
                guarded(fence.get()).ifPresent(response -> {
                    if (response.status() != 200) {
                        requireOver(safeUntil, "a holder that was told " + response);
                    }
                });
                pause();
            }
            boolean dies = random.nextInt(3) == 0;
            tenures.add(new Tenure(fence.get(), from, dies ? safeUntil : Math.min(System.nanoTime(), safeUntil)));
            if (!dies
                    && send("DELETE", "/sessions?session=" + session, null)
                            .filter(LockWorkload::isDone)
                            .isPresent()) {
                guarded(fence.get())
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
                        .filter(LockWorkload::isDone)
                        .isEmpty()) {
                    return;
                }
                Optional<JsonNode> held = send("PUT", CONSUL_LOCK + "?acquire=" + id.get(), "")
                        .flatMap(acquired -> send("GET", CONSUL_LOCK, null))
                        .filter(LockWorkload::isDone)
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
            if (response.filter(LockWorkload::isDone).isEmpty()) { // an earlier request may have taken it
                response = send("GET", LOCK, null)
                        .filter(found -> session.equals(found.headers().get("x-raftkv-session")));
            }
            return response.map(TestResponse::revision);
        }

        private Optional<TestResponse> guarded(long fence) {
            return send("POST", "/batch", "{\"conditions\":[{\"key\":\"held/lock\",\"revision\":" + fence + "}]}");
        }

        void letRunOut() {
            if (!open()) {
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
            if (send("POST", "/batch", batch).filter(LockWorkload::isDone).isEmpty()) {
                return;
            }
            for (int look = 0, renewals = random.nextInt(10); !closed; look++) {
                if (look < renewals) {
                    renew();
                }
                Optional<String> keys = send("GET", "/keys?prefix=" + prefix, null)
                        .map(response -> response.json().path("keys").toString());
                if (keys.isPresent() && areGone(keys.get(), keySafeUntil)) {
                    seenToEnd.incrementAndGet();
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
                requireOver(safeUntil, "the keys of session " + session);
            }
            if (!keys.contains("/ttl\"")) {
                requireOver(keySafeUntil, "a key with a ttl");
            }
            return keys.equals("[]");
        }

        private boolean open() {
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
            if (response.filter(LockWorkload::isDone).isPresent()) {
                safeUntil = sent + ttlNanos;
            }
            return System.nanoTime() - safeUntil < 0;
        }

        /** @return empty if no node could tell */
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
                    requireOver(safeUntil, "session " + session);
                }
                if (response.status() < 500 && !code.equals("UNKNOWN_PATH")) { // of a version without sessions
                    return Optional.of(response);
                }
            } catch (IOException unanswered) {
                // The same as a node that cannot tell.
            }
            pause();
            return Optional.empty();
        }
    }

    /** It was seen gone just now, so it ended no later. */
    private static void requireOver(long safeUntilNanos, String description) {
        assertThat(Duration.ofNanos(safeUntilNanos - System.nanoTime()))
                .as("the time that was still promised to %s", description)
                .isLessThanOrEqualTo(Duration.ZERO);
    }

    private static boolean isDone(TestResponse response) {
        return response.status() < 300;
    }

    private static void pause() {
        LockSupport.parkNanos(PAUSE_NANOS);
    }
}
