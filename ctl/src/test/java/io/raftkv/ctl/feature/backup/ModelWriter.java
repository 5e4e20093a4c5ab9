package io.raftkv.ctl.feature.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/** Puts and deletes random keys, one at a time and through failures, and predicts the state between any two writes. */
final class ModelWriter implements AutoCloseable {
    private static final int KEYS = 100;
    private static final int PAUSE_MILLIS = Campaign.scaled(40, 10);
    private static final int LARGE_VALUE_BYTES = 32 << 10;
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    private final AgentClient client;
    private final Random random;
    private final int[] generations = new int[KEYS];
    private final List<Write> writes = new CopyOnWriteArrayList<>();
    private final Thread thread = new Thread(this::run, "model-writer");
    private int endpoint;
    private volatile int largeUntil;
    private volatile boolean stopped;

    /** @param value empty for a delete */
    private record Write(String key, Optional<String> value, Instant acknowledgedAt) {}

    ModelWriter(AgentClient client, long seed) {
        this.client = client.withTimeout(ATTEMPT_TIMEOUT);
        this.random = new Random(seed);
        thread.start();
    }

    private void run() {
        while (!stopped) {
            int slot = random.nextInt(KEYS);
            String key = "key" + slot + "." + generations[slot];
            Optional<String> value = nextValue();
            while (!tryWrite(key, value)) {
                if (stopped) {
                    return;
                }
                generations[slot]++; // the failed attempt may take effect later, so this key never changes again
                pause();
            }
            writes.add(new Write(key, value, Instant.ofEpochMilli(System.currentTimeMillis())));
            pause();
        }
    }

    private Optional<String> nextValue() {
        if (writes.size() < largeUntil) {
            return Optional.of(writes.size() + "x".repeat(LARGE_VALUE_BYTES));
        }
        return random.nextInt(5) == 0 ? Optional.empty() : Optional.of("value " + writes.size());
    }

    private boolean tryWrite(String key, Optional<String> value) {
        AgentClient node = client.at(
                client.endpoints().get(endpoint % client.endpoints().size()).toString());
        try {
            value.ifPresentOrElse(
                    text -> node.put(key.getBytes(UTF_8), text.getBytes(UTF_8), WriteCondition.ALWAYS),
                    () -> node.delete(key.getBytes(UTF_8), WriteCondition.ALWAYS));
            return true;
        } catch (CtlException e) {
            endpoint++;
            return false;
        }
    }

    /** Limits the rate, and gives the next write a later timestamp than the last acknowledgment. */
    private static void pause() {
        Deadline end = Deadline.in(Duration.ofMillis(PAUSE_MILLIS));
        while (!end.isExpired()) {
            LockSupport.parkNanos(end.remaining().toNanos());
        }
    }

    void awaitWrites(int more) throws InterruptedException {
        int wanted = writes.size() + more;
        Await.that(wanted + " writes", KillableCtl.STEP_MAX, () -> writes.size() >= wanted);
    }

    /** Writes large values until the log has grown by about this size. */
    void growLog(int bytes) throws InterruptedException {
        int count = bytes / LARGE_VALUE_BYTES + 1;
        largeUntil = writes.size() + count;
        awaitWrites(count);
    }

    /** Returns the moments so far at which no write was in progress. */
    List<Instant> moments() {
        return writes.stream().map(Write::acknowledgedAt).toList();
    }

    Map<String, String> stateAt(Instant moment) {
        Map<String, String> state = new TreeMap<>();
        writes.stream()
                .filter(write -> !write.acknowledgedAt().isAfter(moment))
                .forEach(write -> state.compute(
                        write.key(), (key, previous) -> write.value().orElse(null)));
        return state;
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.join();
        client.close();
    }
}
