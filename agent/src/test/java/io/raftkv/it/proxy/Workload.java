package io.raftkv.it.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.Json;
import io.raftkv.it.cluster.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** One application behind one load balancer. Each round takes a shared lock, puts a key, and receives that put from a watch. */
final class Workload {
    private static final Duration SOON = Duration.ofSeconds(90);

    private final String name;
    private final String url;
    private final Client requests;
    private final Client watches;
    private final BlockingQueue<String> changedKeys = new LinkedBlockingQueue<>();
    private final AtomicInteger rounds = new AtomicInteger();
    private final AtomicInteger retries = new AtomicInteger();
    private volatile long bookmark = -1;
    private volatile boolean stopped;

    private record Response(int status, String body) {}

    Workload(String name, String url, Client requests, Client watches) {
        this.name = name;
        this.url = url;
        this.requests = requests;
        this.watches = watches;
    }

    Void write(AtomicReference<String> holder) throws InterruptedException {
        Await.that(name + " watches", SOON, () -> bookmark >= 0);
        while (!stopped) {
            String session = parse(
                            send("POST", "/sessions?ttl=2m", Client.NO_BODY).body())
                    .path("session")
                    .asText();
            do {
                assertThat(send("PUT", "/keys/lock?wait=25s&session=" + session, name)
                                .status())
                        .isIn(201, 412);
            } while (!send("GET", "/keys/lock", Client.NO_BODY).body().equals(name));
            assertThat(holder.getAndSet(name))
                    .as("another holder beside %s", name)
                    .isNull();

            String key = name + "//" + rounds.get(); // A proxy must not merge the slashes.
            assertThat(send("PUT", "/keys/" + key, "value").status()).isIn(201, 412);
            assertThat(changedKeys.poll(SOON.toSeconds(), TimeUnit.SECONDS)).isEqualTo(key);

            // Holding the lock for a moment also limits the load.
            assertThat(send("GET", "/keys/absent?wait=100ms", Client.NO_BODY).status())
                    .isEqualTo(404);
            holder.set(null);
            assertThat(send("DELETE", "/sessions?session=" + session, Client.NO_BODY)
                            .status())
                    .isIn(204, 409);
            rounds.incrementAndGet();
        }
        return null;
    }

    Void watch() throws IOException, InterruptedException {
        while (!stopped) {
            String target = url + "/watch?prefix=" + name + (bookmark < 0 ? "" : "&after=" + bookmark);
            watches.send("GET", target, Client.NO_BODY, "Accept", "*/*", this::receive);
        }
        return null;
    }

    private void receive(String line) {
        if (line.startsWith("{\"revision\"")) {
            JsonNode event = parse(line);
            changedKeys.addAll(event.findValuesAsText("key"));
            bookmark = event.path("revision").asLong();
        }
    }

    /** Repeats the request after an outage. Every put is conditional, which makes that safe. */
    private Response send(String method, String path, String body) {
        return Await.until(name + ": " + method + " " + path, SOON, () -> {
            StringBuilder text = new StringBuilder();
            int status = method.equals("PUT")
                    ? requests.send(method, url + path, body, "If-None-Match", "*", text::append)
                    : requests.send(method, url + path, body, "Accept", "*/*", text::append);
            if (status == 0 || status >= 502) {
                retries.incrementAndGet();
                return null;
            }
            return new Response(status, text.toString());
        });
    }

    private static JsonNode parse(String json) {
        try {
            return Json.mapper().readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int rounds() {
        return rounds.get();
    }

    void stop() {
        stopped = true;
    }

    @Override
    public String toString() {
        return name + ": " + rounds + " rounds, " + retries + " retried requests";
    }
}
