package io.raftkv.it.edge;

import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Three real voters, started with the first test class that needs them and stopped by {@link SharedClusterIT}. Tests keep out
 * of each other's way by prefixes of their own.
 */
final class SharedAgents implements BeforeAllCallback, AfterTestExecutionCallback {
    private static final TestCluster CLUSTER = new TestCluster();
    private static final Duration SETTLED_WITHIN = Duration.ofMinutes(2);
    /** Members introduce themselves every second here. */
    private static final Duration TWO_HELLOS = Duration.ofSeconds(3);

    private static boolean running;
    private static volatile boolean failed;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        synchronized (SharedAgents.class) {
            if (running) {
                return;
            }
            CLUSTER.open("edge-");
            // Otherwise the leader would write a record of its own every second, and the tests count changes.
            CLUSTER.equip(node -> node.setEnvironment(
                    "JAVA_OPTS",
                    TestNode.JAVA_OPTS + " -Draftkv.reachMillis=86400000 -Draftkv.eventLogMillis=86400000"));
            Runtime.getRuntime().addShutdownHook(new Thread(SharedAgents::stop));
            try {
                CLUSTER.voters(3);
                awaitSettledRecords();
                running = true;
            } finally {
                if (!running) {
                    // The next class opens another home and would forget these.
                    CLUSTER.close(true);
                }
            }
        }
    }

    static synchronized void stop() {
        if (running) {
            running = false;
            CLUSTER.close(failed);
        }
    }

    /** The cluster's own records count as changes too: tests that count theirs begin after the last of those. */
    private static void awaitSettledRecords() {
        AtomicLong last = new AtomicLong(-1);
        AtomicLong sinceNanos = new AtomicLong();
        Await.that("the members' records have settled", SETTLED_WITHIN, () -> {
            long revision =
                    CLUSTER.awaitLeader().json("/admin/hash").path("revision").asLong();
            if (last.getAndSet(revision) != revision) {
                sinceNanos.set(System.nanoTime());
            }
            return System.nanoTime() - sinceNanos.get() > TWO_HELLOS.toNanos();
        });
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        failed |= context.getExecutionException().isPresent();
    }

    /** The node on this side of forwarding, and a client for it. */
    ApiClient client(TargetRole targetRole) throws IOException {
        return ApiClient.of(node(targetRole));
    }

    TestNode node(TargetRole targetRole) {
        return targetRole == TargetRole.LEADER ? CLUSTER.awaitLeader() : CLUSTER.awaitFollower();
    }
}
