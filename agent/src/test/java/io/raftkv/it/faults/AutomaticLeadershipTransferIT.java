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

/** As {@link LinearizabilityIT}, for the two cases in which a leader gives way by itself: no room, and no files. */
@Tag("weekly-processes")
@Tag("seeded")
class AutomaticLeadershipTransferIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String MORE_THAN_ANY_DISK = "1TiB";

    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    @Test
    void shouldStayLinearizableWhileLeadersStepDown() {
        Campaign.of("hand-overs on three nodes", 1, 5)
                .forEachSeed(seed ->
                        VerifiedClusterRun.run(cluster, 3, seed, Campaign.scaled(1_000, 6_000), network -> {
                            Operator operator = new Operator(cluster, new Random(seed));
                            TestNode full = cluster.awaitFollower();
                            full.terminate();
                            full.set("storage.reserve", MORE_THAN_ANY_DISK).start();
                            leadWithoutRoom(full);
                            full.set("storage.reserve", "0");
                            operator.replace(full);
                            operator.awaitAnswers(cluster.nodes(), Operator.STARTED_AND_ANSWERS_WITHIN);

                            operator.replace(loseFiles(cluster.awaitLeader(), seed % 2 == 0));
                            operator.awaitAnswers(cluster.nodes(), Operator.STARTED_AND_ANSWERS_WITHIN);
                            return "one leader without room, one without files";
                        }));
    }

    private void leadWithoutRoom(TestNode full) {
        full.await("hands over", SOON, () -> {
            full.post("/cluster/transfer", "{\"node_id\":\"" + full.id() + "\"}");
            return full.logText().contains("leadership transferred because");
        });
    }

    /**
     * It stands still meanwhile: it wakes up without files, and may have a successor that it knows nothing of.
     *
     * @param untilDeposed whether it surely has one, for whom it must drop the end of a log that has no name any more
     */
    private TestNode loseFiles(TestNode leader, boolean untilDeposed) throws IOException {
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
        leader.await("has left", SOON, () -> leader.get("/health").text().contains("FILES_DELETED"));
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
