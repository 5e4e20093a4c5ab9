package io.raftkv.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.it.clients.KvClient;
import io.raftkv.it.clients.VerifiedClients;
import io.raftkv.it.clients.Workload;
import io.raftkv.it.cluster.Await;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.linearizability.CheckMode;
import io.raftkv.linearizability.History;
import io.raftkv.linearizability.HistoryChecker;
import io.raftkv.linearizability.Verdict;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Shows that {@link LinearizabilityIT} can fail. The same clients send stale reads but record them as linearizable, and
 * the checker must reject that history.
 */
@Tag("weekly-processes")
class StaleReadIT {
    private static final int OPERATIONS = 600;
    private static final Duration WITHIN = Duration.ofMinutes(2);

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldRejectHistoryWithStaleReads() {
        History history = new History();
        try (NodeNetwork network = FaultCluster.network(3)) {
            FaultCluster.start(cluster, network);
            TestNode leader = cluster.awaitLeader();
            try (Workload workload = Workload.start(
                    cluster.nodes(), new KvClient(history, true), VerifiedClients.CLIENTS, VerifiedClients.BUSY, 1)) {
                network.ids().stream()
                        .filter(id -> !id.equals(leader.id()))
                        .forEach(other -> network.cutBothWays(leader.id(), other));
                network.apply();
                TestNode elsewhere = cluster.nodes().stream()
                        .filter(node -> node != leader)
                        .findFirst()
                        .orElseThrow();
                // The isolated node's data becomes stale only after the others have elected a leader.
                Await.that(
                        "the others acknowledge",
                        WITHIN,
                        () -> elsewhere.put("elsewhere", "").status() == 201);
                int before = history.size();
                Await.that(OPERATIONS + " operations", WITHIN, () -> history.size() >= before + OPERATIONS);
            }
            network.heal();
        }
        for (CheckMode checkMode : CheckMode.values()) {
            Verdict verdict = HistoryChecker.check(history.operations(), checkMode);
            System.out.println("stale reads by " + checkMode + ": " + verdict);
            assertThat(verdict).isInstanceOf(Verdict.Violation.class);
        }
    }
}
