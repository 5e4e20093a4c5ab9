package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.Await;
import io.raftkv.raft.jraft.LeaderFailureDetector.CampaignSchedule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that followers start an election as soon as the leader's port refuses connections. */
class LeaderFailureDetectorTest {
    /** An election timeout that is longer than any test, so that it cannot cause an election. */
    private static final Duration NEVER = Duration.ofHours(1);

    @TempDir
    private Path directory;

    /**
     * Simultaneous candidates would split the vote. A member may detect the failure one step (here 100 ms) later than
     * another, and a vote may take another step, so no other member may campaign within two steps.
     */
    @Test
    void shouldStaggerElectionAttemptsByTwoSteps() {
        for (int members = 2; members <= 6; members++) {
            TreeMap<Long, Integer> rankByDueMillis = new TreeMap<>();
            for (int rank = 0; rank < members; rank++) {
                CampaignSchedule campaignSchedule = new CampaignSchedule(rank, members, 100, 0);
                for (int attempt = 0; attempt < 12; attempt++) {
                    assertThat(rankByDueMillis.put(campaignSchedule.dueMillis(attempt), rank))
                            .isNull();
                }
            }

            assertThat(rankByDueMillis.headMap(100L))
                    .as("the first member tries again soon")
                    .hasSizeGreaterThan(1);
            rankByDueMillis.forEach((millis, rank) -> assertThat(
                            rankByDueMillis.subMap(millis, millis + 200).values())
                    .containsOnly(rank));
        }
    }

    @Test
    void shouldNotWaitForTheElectionTimeoutWhenTheLeaderIsGone() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory, NEVER)) {
            TestMember leader = cluster.awaitLeader();
            leader.putAndWait("before", "1");
            Await.until(
                    "everybody knows the leader",
                    () -> cluster.members().stream()
                            .allMatch(
                                    member -> member.engine().status().leader().isPresent()));

            leader.stop();

            TestMember next = cluster.awaitLeader();
            assertThat(next).isNotSameAs(leader);
            next.putAndWait("after", "2");
        }
    }
}
