package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.Await;
import io.raftkv.raft.PeerTraffic;
import io.raftkv.raft.RaftEngine;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerTrafficRecorderTest {
    @TempDir
    Path directory;

    @Test
    void shouldCountRequestsAndFailuresPerMember() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            TestMember follower = cluster.follower();
            String value = "v".repeat(100_000);
            leader.putAndWait("key", value);

            Await.until(
                    "heartbeats are answered", () -> traffic(leader, follower).heartbeats() > 2);
            PeerTraffic traffic = traffic(leader, follower);
            assertThat(traffic.sentBytes()).isGreaterThan(value.length());
            assertThat(traffic.receivedBytes()).isPositive().isLessThan(value.length());
            assertThat(traffic.heartbeatNanos()).isPositive();

            long before = traffic.failures();
            follower.stop();
            Await.until("requests fail", () -> traffic(leader, follower).failures() > before);

            RaftEngine engine = leader.engine();
            leader.stop();
            assertThat(engine.traffic())
                    .as("a stopped engine, such as a fenced node's, still reports its metrics")
                    .isNotEmpty();
        }
    }

    private static PeerTraffic traffic(TestMember leader, TestMember follower) {
        return leader.engine().traffic().getOrDefault(follower.address(), PeerTraffic.NONE);
    }
}
