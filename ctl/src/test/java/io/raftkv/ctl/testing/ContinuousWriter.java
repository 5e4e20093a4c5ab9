package io.raftkv.ctl.testing;

import io.raftkv.api.ExitCode;
import io.raftkv.campaign.Campaign;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.WriteCondition;
import io.raftkv.ctl.base.context.Context;
import io.raftkv.ctl.base.output.CtlException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * A client that writes one new key after another, and records the acknowledged keys and the longest gap between them.
 * Except under {@code -Ptorture}, it pauses between writes to leave CPU time for nodes that are starting.
 */
public final class ContinuousWriter implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int PAUSE_MILLIS = 150;

    private final Supplier<AgentClient> connector;
    private final String prefix;
    private final TreeSet<String> acknowledged = new TreeSet<>();
    private final Thread thread = new Thread(this::write, "steady-writer");
    private volatile boolean stopped;
    private volatile long longestGapNanos;
    private volatile int failures;
    private AgentClient client;

    private ContinuousWriter(Context cluster, Optional<String> token, String prefix) {
        this.connector = () -> AgentClient.of(cluster, token, TIMEOUT);
        this.client = connector.get();
        this.prefix = prefix;
        thread.start();
    }

    public static ContinuousWriter start(List<String> urls) {
        return start(Context.of("writer", urls), Optional.empty(), "written/");
    }

    public static ContinuousWriter start(Context cluster, Optional<String> token, String prefix) {
        return new ContinuousWriter(cluster, token, prefix);
    }

    private void write() {
        long last = System.nanoTime();
        for (int number = 1; !stopped; number++) {
            String key = String.format("%s%06d", prefix, number);
            try {
                client.put(key.getBytes(StandardCharsets.UTF_8), new byte[] {1}, WriteCondition.ALWAYS);
                synchronized (acknowledged) {
                    acknowledged.add(key);
                }
                long now = System.nanoTime();
                longestGapNanos = Math.max(longestGapNanos, now - last);
                last = now;
            } catch (CtlException unknown) {
                failures++; // The key may or may not have been written.
                if (unknown.exitCode() == ExitCode.REFUSED) {
                    // A client accepts only the first epoch that it sees, and a restore begins another.
                    client.close();
                    client = connector.get();
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Campaign.scaled(PAUSE_MILLIS, 0)));
        }
    }

    public TreeSet<String> acknowledged() {
        synchronized (acknowledged) {
            return new TreeSet<>(acknowledged);
        }
    }

    /** Returns the number of writes that failed even though the client retries requests that had no effect. */
    public int failures() {
        return failures;
    }

    /** The longest time between two acknowledgements. */
    public long longestGapMillis() {
        return TimeUnit.NANOSECONDS.toMillis(longestGapNanos);
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        thread.join();
        client.close();
    }
}
