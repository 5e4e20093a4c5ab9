package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.Await;
import io.raftkv.raft.jraft.LeaderFailureDetector.CampaignSchedule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderFailureDetectorTest {
    /** Longer than any of these tests waits: nobody is elected because of silence. */
    private static final Duration NEVER = Duration.ofHours(1);

    @TempDir
    private Path directory;

    /** A member may find out a step later than another, and a vote may take another step. */
    @Test
    void shouldStaggerElectionAttemptsByTwoSteps() {
        for (int members = 2; members <= 6; members++) {
            TreeMap<Long, Integer> tries = new TreeMap<>();
            for (int place = 0; place < members; place++) {
                CampaignSchedule campaignSchedule = new CampaignSchedule(place, members, 100, 0);
                for (int attempt = 0; attempt < 12; attempt++) {
                    assertThat(tries.put(campaignSchedule.dueMillis(attempt), place))
                            .isNull();
                }
            }

            assertThat(tries.headMap(100L))
                    .as("the first member tries again soon")
                    .hasSizeGreaterThan(1);
            tries.forEach((millis, place) ->
                    assertThat(tries.subMap(millis, millis + 200).values()).containsOnly(place));
        }
    }

    @Test
    void shouldNotWaitForTheElectionTimeoutWhenTheLeaderIsGone() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory, NEVER)) {
            TestMember leader = cluster.awaitLeader();
            leader.putNow("before", "1");
            Await.until(
                    "everybody knows the leader",
                    () -> cluster.members().stream()
                            .allMatch(
                                    member -> member.engine().status().leader().isPresent()));

            leader.stop();

            TestMember next = cluster.awaitLeader();
            assertThat(next).isNotSameAs(leader);
            next.putNow("after", "2");
        }
    }
}
