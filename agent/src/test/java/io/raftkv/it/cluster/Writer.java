package io.raftkv.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.campaign.Campaign;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes unique keys from several threads, and records the acknowledged writes. Except in torture runs, it pauses
 * between writes to leave CPU time for starting nodes.
 */
public final class Writer implements AutoCloseable {
    private static final int PAUSE_MILLIS_MAX = 10;
    private static final int PAGE = 1_000;
    private static final int READ_ONE_OF = 20;

    private final TestCluster cluster;
    private final List<Thread> threads = new ArrayList<>();
    private final List<String> prefixes = new ArrayList<>();
    private final Map<String, Acknowledged> acknowledged = new ConcurrentHashMap<>();
    private volatile boolean stopping;

    /** A write that the cluster promised to keep. */
    public record Acknowledged(String value, long revision) {}

    private Writer(TestCluster cluster) {
        this.cluster = cluster;
    }

    public static Writer start(TestCluster cluster, int threadCount) {
        Writer writer = new Writer(cluster);
        for (int i = 0; i < threadCount; i++) {
            String prefix = "writer-" + i + "-" + Long.toHexString(System.nanoTime()) + "/";
            writer.prefixes.add(prefix);
            Thread thread = new Thread(() -> writer.run(prefix), "writer-" + i);
            thread.setDaemon(true);
            writer.threads.add(thread);
            thread.start();
        }
        return writer;
    }

    public int count() {
        return acknowledged.size();
    }

    /** Waits until {@code more} further writes were acknowledged. */
    public void awaitMore(int more) {
        int target = count() + more;
        Await.that(more + " more writes", java.time.Duration.ofSeconds(60), () -> count() >= target);
    }

    @Override
    public void close() {
        stopping = true;
        for (Thread thread : threads) {
            try {
                thread.join(20_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Checks that the node lists every acknowledged write with its value and revision, and reads a sample by key. */
    public void verify(TestNode node) throws IOException {
        assertThat(acknowledged).isNotEmpty();
        Map<String, Acknowledged> listed = new HashMap<>();
        for (String prefix : prefixes) {
            list(node, prefix, listed);
        }
        int number = 0;
        for (Map.Entry<String, Acknowledged> entry : acknowledged.entrySet()) {
            assertThat(listed.get(entry.getKey()))
                    .as("%s on %s", entry.getKey(), node.id())
                    .isEqualTo(entry.getValue());
            if (number++ % READ_ONE_OF == 0) {
                TestResponse response = node.getServed("/keys/" + entry.getKey());
                assertThat(response.status())
                        .as("%s on %s: %s", entry.getKey(), node.id(), response)
                        .isEqualTo(200);
                assertThat(new Acknowledged(response.text(), response.revision()))
                        .isEqualTo(entry.getValue());
            }
        }
    }

    private static void list(TestNode node, String prefix, Map<String, Acknowledged> listed) throws IOException {
        for (String more = ""; more != null; ) {
            TestResponse response = node.getServed("/keys?values=true&limit=" + PAGE + "&prefix=" + prefix + more);
            assertThat(response.status())
                    .as("%s on %s: %s", prefix, node.id(), response)
                    .isEqualTo(200);
            for (JsonNode item : response.json().path("keys")) {
                listed.put(
                        item.path("key").asText(),
                        new Acknowledged(
                                item.path("value").asText(),
                                item.path("revision").asLong()));
            }
            JsonNode cursor = response.json().path("next_cursor");
            more = cursor.isMissingNode() ? null : "&cursor=" + cursor.asText();
        }
    }

    private void run(String prefix) {
        for (int i = 0; !stopping; i++) {
            String key = prefix + i;
            String value = "value of " + key;
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(
                    Campaign.scaled(ThreadLocalRandom.current().nextInt(PAUSE_MILLIS_MAX), 0)));
            cluster.yieldToStartingNodes();
            List<TestNode> alive = cluster.alive();
            if (alive.isEmpty()) {
                continue;
            }
            TestNode node = alive.get(ThreadLocalRandom.current().nextInt(alive.size()));
            try {
                TestResponse response = node.put(key, value);
                if (response.status() == 201) {
                    acknowledged.put(key, new Acknowledged(value, response.revision()));
                }
            } catch (IOException unanswered) {
                // The outcome is unknown, so the key is neither retried nor checked.
                continue;
            }
        }
    }
}
