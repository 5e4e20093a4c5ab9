package io.raftkv.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Writers that each retry a write until it is acknowledged before they start the next. At any instant, the cluster
 * therefore holds the result of each writer's first n writes, for some n. Write n stores n under key n modulo
 * {@link #KEYS}.
 */
public final class SequentialWriters implements AutoCloseable {
    private static final int KEYS = 400;
    private static final int PADDING_BYTES = 1500;
    private static final Duration RETRY_DELAY = Duration.ofMillis(5);

    private final TestCluster cluster;
    private final AtomicLongArray acknowledged;
    private final AtomicLongArray attempted;
    private final Thread[] threads;
    private volatile boolean stopping;

    private SequentialWriters(TestCluster cluster, int count) {
        this.cluster = cluster;
        this.acknowledged = new AtomicLongArray(count);
        this.attempted = new AtomicLongArray(count);
        this.threads = new Thread[count];
    }

    public static SequentialWriters start(TestCluster cluster, int count) {
        SequentialWriters writers = new SequentialWriters(cluster, count);
        for (int number = 0; number < count; number++) {
            int writer = number;
            writers.threads[number] = new Thread(() -> writers.run(writer), "sequential-writer-" + number);
            writers.threads[number].setDaemon(true);
            writers.threads[number].start();
        }
        return writers;
    }

    /** Returns the number of acknowledged writes for each writer. */
    public long[] acknowledged() {
        return copy(acknowledged);
    }

    /** Returns the number of started writes for each writer. */
    public long[] attempted() {
        return copy(attempted);
    }

    private static long[] copy(AtomicLongArray counts) {
        long[] copy = new long[counts.length()];
        for (int at = 0; at < copy.length; at++) {
            copy[at] = counts.get(at);
        }
        return copy;
    }

    private long total() {
        long total = 0;
        for (long count : acknowledged()) {
            total += count;
        }
        return total;
    }

    public void awaitMore(int more) {
        long target = total() + more;
        Await.that(more + " more writes", Duration.ofSeconds(60), () -> total() >= target);
    }

    /**
     * Checks that the node holds exactly the first n writes of each writer, where n lies between the writer's
     * {@code atLeast} and {@code atMost} counts.
     */
    public void requireOneInstant(TestNode node, long[] atLeast, long[] atMost) throws IOException {
        for (int writer = 0; writer < threads.length; writer++) {
            Map<Integer, Long> stored = storedWrites(node, writer);
            long last =
                    stored.values().stream().mapToLong(Long::longValue).max().orElse(0);
            assertThat(last)
                    .as("last write of writer %s in the backup", writer)
                    .isBetween(atLeast[writer], atMost[writer]);
            Map<Integer, Long> expected = new HashMap<>();
            for (long number = Math.max(1, last - KEYS + 1); number <= last; number++) {
                expected.put((int) (number % KEYS), number);
            }
            assertThat(stored).as("writer %s after its write %s", writer, last).isEqualTo(expected);
        }
    }

    private static Map<Integer, Long> storedWrites(TestNode node, int writer) throws IOException {
        Map<Integer, Long> stored = new HashMap<>();
        String prefix = "writer-" + writer + "/";
        JsonNode page = node.json("/keys?values=true&limit=" + KEYS + "&prefix=" + prefix);
        for (JsonNode item : page.path("keys")) {
            int key = Integer.parseInt(item.path("key").asText().substring(prefix.length()));
            String value = item.path("value").asText();
            stored.put(key, Long.parseLong(value.substring(0, value.indexOf(' '))));
        }
        return stored;
    }

    private void run(int writer) {
        for (long number = 1; !stopping; number++) {
            cluster.yieldToStartingNodes();
            attempted.set(writer, number);
            String key = "writer-" + writer + "/" + number % KEYS;
            String value = number + " " + padding(writer, number);
            while (!stopping && !tryWrite(key, value)) {
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
            if (!stopping) {
                acknowledged.set(writer, number);
            }
        }
    }

    /** Returns random padding, which compresses poorly, so that archive offsets roughly track content offsets. */
    private static String padding(int writer, long number) {
        byte[] padding = new byte[PADDING_BYTES];
        new Random(number * 31 + writer).nextBytes(padding);
        return Base64.getEncoder().encodeToString(padding);
    }

    private boolean tryWrite(String key, String value) {
        List<TestNode> alive = cluster.alive().stream()
                .filter(node -> node.id().startsWith("node"))
                .toList();
        for (TestNode node : alive) {
            try {
                if (node.put(key, value).status() == 201) {
                    return true;
                }
            } catch (IOException noResponse) {
                // The write may have been applied, but repeating it is idempotent.
            }
        }
        return false;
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
}
