package io.raftkv.ctl.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.api.node.HashResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.context.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A client that writes continuously, and records marks: points in time at which the exact data is known. */
public final class CheckpointingWriter implements AutoCloseable {
    private static final int KEYS = 40;

    private final AgentClient client;
    private final Random random;
    private final List<Write> writes = new ArrayList<>();
    private final List<Mark> marks = new CopyOnWriteArrayList<>();
    private final Thread thread;
    private volatile boolean stopped;
    private volatile RuntimeException failure;

    private record Write(String key, String value) {}

    /**
     * A point in time at which no write was in flight.
     *
     * @param atMillis the time; all earlier writes were acknowledged, and all later writes were sent in a later
     *     millisecond
     * @param writes the number of writes before the mark
     * @param state the agent's state hash at the mark
     */
    public record Mark(long atMillis, int writes, HashResponse state) {}

    public CheckpointingWriter(String url, long seed) {
        this.client = AgentClient.of(Context.of("writer", List.of(url)), Optional.empty(), Duration.ofSeconds(20));
        this.random = new Random(seed);
        this.thread = new Thread(this::run, "marked-writer");
        thread.start();
    }

    private void run() {
        try {
            Mark candidate = null;
            while (!stopped) {
                Write write = new Write("key" + random.nextInt(KEYS), "value " + writes.size());
                long revision =
                        client.put(write.key().getBytes(UTF_8), write.value().getBytes(UTF_8), WriteCondition.ALWAYS);
                writes.add(write);
                // A backup records its position concurrently, which may have changed the state before the mark's time.
                if (candidate != null && revision == candidate.state().revision() + 1) {
                    marks.add(candidate);
                }
                candidate = random.nextInt(4) == 0 ? mark() : null;
            }
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private Mark mark() {
        HashResponse state = client.hash();
        long at = System.currentTimeMillis();
        while (System.currentTimeMillis() <= at) {
            Thread.onSpinWait();
        }
        return new Mark(at, writes.size(), state);
    }

    public List<Mark> marks() {
        return List.copyOf(marks);
    }

    /** Waits until the writer has recorded the given number of additional marks. */
    public void await(int more) throws InterruptedException {
        int wanted = marks.size() + more;
        Await.that(wanted + " marks", Duration.ofMinutes(2), () -> {
            if (failure != null) {
                throw new AssertionError("the writer stands at " + marks.size() + " marks", failure);
            }
            return marks.size() >= wanted;
        });
    }

    /** Returns the keys and values at the mark. Call this only after {@link #close}. */
    public Map<String, String> contents(Mark mark) {
        Map<String, String> contents = new TreeMap<>();
        writes.subList(0, mark.writes()).forEach(write -> contents.put(write.key(), write.value()));
        return contents;
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.join();
        client.close();
        if (failure != null) {
            throw failure;
        }
    }
}
