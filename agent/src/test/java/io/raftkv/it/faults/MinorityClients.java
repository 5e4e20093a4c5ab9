package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.it.cluster.Http;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients that continuously send reads and writes to a minority partition. No request may succeed. */
final class MinorityClients implements AutoCloseable {
    private static final List<String> METHODS = List.of("GET", "GET", "PUT", "DELETE");
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(8);

    private final List<Thread> threads = new ArrayList<>();
    private final AtomicInteger refused = new AtomicInteger();
    private final String key;
    private volatile boolean stopping;
    private volatile AssertionError served;

    private MinorityClients(String key) {
        this.key = key;
    }

    static MinorityClients start(List<TestNode> nodes, String key, int threadsPerMethod) {
        MinorityClients minorityClients = new MinorityClients(key);
        for (TestNode node : nodes) {
            for (int i = 0; i < METHODS.size() * threadsPerMethod; i++) {
                String method = METHODS.get(i % METHODS.size());
                Thread thread = new Thread(() -> minorityClients.run(node, method), "asks-" + node.id() + "-" + i);
                thread.setDaemon(true);
                minorityClients.threads.add(thread);
                thread.start();
            }
        }
        return minorityClients;
    }

    int refused() {
        return refused.get();
    }

    /** Whether that many requests were refused, or one was not. */
    boolean isDoneAt(int refusals) {
        return refused() > refusals || served != null;
    }

    /** Fails if anything was served. The network is healed only after this. */
    @Override
    public void close() {
        stopping = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted", e);
            }
        }
        if (served != null) {
            throw served;
        }
    }

    private void run(TestNode node, String method) {
        byte[] body = method.equals("PUT") ? "late".getBytes(StandardCharsets.UTF_8) : null;
        while (!stopping && served == null) {
            try {
                TestResponse response = Http.send(RESPONSE_TIMEOUT, method, node.url("/keys/" + key), body);
                assertThat(response.code())
                        .as("%s at %s: %s", method, node.id(), response)
                        .isIn(ErrorCode.NO_LEADER.name(), ErrorCode.OUTCOME_UNKNOWN.name(), ErrorCode.TIMEOUT.name());
            } catch (IOException unanswered) {
                // A missing response counts as a rejection.
            } catch (AssertionError e) {
                served = e;
            }
            refused.incrementAndGet();
        }
    }
}
