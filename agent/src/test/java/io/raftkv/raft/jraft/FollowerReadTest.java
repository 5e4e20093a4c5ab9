package io.raftkv.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Periodic heartbeats are minutes apart here, so every heartbeat in these tests was sent on demand. */
final class FollowerReadTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofHours(1);
    private static final int ROUNDS = 50;

    @TempDir
    Path directory;

    private TestCluster cluster;
    private TestMember leader;

    private void start(int voters) throws IOException {
        cluster = TestCluster.of(voters, directory, ELECTION_TIMEOUT);
        leader = cluster.awaitLeader();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldReadLoneWriteWithoutWaitingForPeriodicHeartbeat() throws IOException {
        start(3);
        assertThat(cluster.follower().read("key"))
                .as("after a configuration entry")
                .isNull();

        for (int i = 0; i < ROUNDS; i++) {
            leader.putAndWait("key", "value" + i);
            assertThat(cluster.follower().read("key")).isEqualTo("value" + i);
        }
    }

    @Test
    void shouldNotifyOnlyFollowersWithWatchers() throws IOException {
        start(3);
        TestMember watched = cluster.members().get(1);
        watched.watch();

        for (int i = 0; i < ROUNDS; i++) {
            String value = "value" + i;
            leader.putAndWait("key", value);
            Await.until("the follower applies " + value, () -> value.equals(watched.readLocal("key")));
        }

        assertThat(heartbeatsTo(cluster.members().get(2))).isLessThan(ROUNDS / 5);
    }

    @Test
    void shouldConfirmVotersReadWithoutHeartbeats() throws IOException {
        start(3);

        for (int i = 0; i < ROUNDS; i++) {
            cluster.follower().read("key");
        }

        assertThat(heartbeatsTo(cluster.follower())).isLessThan(ROUNDS / 5);
    }

    @Test
    void shouldRejectReadIfLeaderAndReaderAreNotQuorum() throws IOException {
        start(4);
        cluster.members().get(2).stop();
        cluster.members().get(3).stop();

        assertThatThrownBy(() -> cluster.follower().engine().readIndex().join())
                .hasCauseInstanceOf(TimeoutException.class);
    }

    private long heartbeatsTo(TestMember member) {
        return leader.engine().traffic().get(member.address()).heartbeats();
    }
}
