package io.raftkv.it.faults;

import io.raftkv.campaign.Campaign;
import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Like {@link LinearizabilityIT}, for the two cases in which a leader steps down automatically: low disk space and
 * deleted data files.
 */
@Tag("weekly-processes")
@Tag("seeded")
class AutomaticLeadershipTransferIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String MORE_THAN_ANY_DISK = "1TiB";

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldStayLinearizableWhileLeadersStepDown() {
        Campaign.of("leadership transfers on three nodes", 1, 5)
                .forEachSeed(seed ->
                        VerifiedClusterRun.run(cluster, 3, seed, Campaign.scaled(1_000, 6_000), network -> {
                            Operator operator = new Operator(cluster, new Random(seed));
                            TestNode full = cluster.awaitFollower();
                            full.terminate();
                            full.set("storage.reserve", MORE_THAN_ANY_DISK).start();
                            leadWithLowDiskSpace(full);
                            full.set("storage.reserve", "0");
                            operator.replace(full);
                            operator.awaitServing(cluster.nodes(), Operator.STARTED_AND_ANSWERS_WITHIN);

                            operator.replace(deleteFiles(cluster.awaitLeader(), seed % 2 == 0));
                            operator.awaitServing(cluster.nodes(), Operator.STARTED_AND_ANSWERS_WITHIN);
                            return "one leader with low disk space, one with deleted files";
                        }));
    }

    private void leadWithLowDiskSpace(TestNode full) {
        full.await("transfers leadership", SOON, () -> {
            full.post("/cluster/transfer", "{\"node_id\":\"" + full.id() + "\"}");
            return full.logText().contains("leadership transferred because");
        });
    }

    /**
     * Deletes the leader's files while it is paused, so it may resume without knowing that it has a successor.
     *
     * @param untilDeposed whether to wait for a successor, which makes the old leader truncate a WAL that has been
     *     unlinked
     */
    private TestNode deleteFiles(TestNode leader, boolean untilDeposed) throws IOException {
        leader.pause();
        try {
            for (Path path : new LocalDisk().list(leader.data())) {
                new LocalDisk().deleteTree(path);
            }
            if (untilDeposed) {
                awaitSuccessorOf(leader);
            }
        } finally {
            leader.resume();
        }
        leader.await(
                "reports its deleted files",
                SOON,
                () -> leader.get("/health").text().contains("FILES_DELETED"));
        return leader;
    }

    private void awaitSuccessorOf(TestNode paused) {
        TestNode other = cluster.nodes().stream()
                .filter(node -> node != paused)
                .findFirst()
                .orElseThrow();
        other.await("knows a successor", SOON, () -> {
            String leader = other.json("/cluster/leader").path("leader").asText();
            return !leader.isEmpty() && !leader.equals(paused.id());
        });
    }
}
