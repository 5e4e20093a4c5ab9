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
 * A three-voter cluster that the first test class starts and {@link SharedClusterIT} stops. Each test uses its own key
 * prefix.
 */
final class SharedAgents implements BeforeAllCallback, AfterTestExecutionCallback {
    private static final TestCluster CLUSTER = new TestCluster();
    private static final Duration SETTLED_WITHIN = Duration.ofMinutes(2);
    /** Test agents exchange a hello every second. */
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
            // The leader's periodic records would otherwise advance the revision, which the tests compare.
            CLUSTER.configureNewNodes(node -> node.setEnvironment(
                    "JAVA_OPTS",
                    TestNode.JAVA_OPTS + " -Draftkv.reachMillis=86400000 -Draftkv.eventLogMillis=86400000"));
            // A busy machine needs more than the default timeout to drain the large bodies that it rejects.
            CLUSTER.configureNewNodes(node -> node.set("limits.request_timeout", "1m"));
            Runtime.getRuntime().addShutdownHook(new Thread(SharedAgents::stop));
            try {
                CLUSTER.voters(3);
                awaitSettledRecords();
                running = true;
            } finally {
                if (!running) {
                    // The next test class would reopen the cluster, and leak these agents.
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

    /** Waits until the cluster's internal records have stopped advancing the revision. */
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

    /** Connects to the current leader or to a follower. */
    ApiClient client(TargetRole targetRole) throws IOException {
        return ApiClient.of(node(targetRole));
    }

    TestNode node(TargetRole targetRole) {
        return targetRole == TargetRole.LEADER ? CLUSTER.awaitLeader() : CLUSTER.awaitFollower();
    }
}
