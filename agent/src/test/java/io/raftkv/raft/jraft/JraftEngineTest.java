package io.raftkv.raft.jraft;

import static io.raftkv.raft.jraft.TestMember.FIRST_EPOCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.Await;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.ProposalRejectedException;
import io.raftkv.raft.ProposalRejectionReason;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests writes, linearizable reads, restarts and failover on real Raft engines in this process. */
final class JraftEngineTest {
    @TempDir
    Path directory;

    @Test
    void shouldServeWritesAndReadsOnSingleNode() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember only = cluster.awaitLeader();

            long first = only.putAndWait("a", "1");
            long second = only.putAndWait("a", "2");

            assertThat(second).isGreaterThan(first);
            assertThat(only.read("a")).isEqualTo("2");
            EngineStatus status = only.engine().status();
            assertThat(status.role()).isEqualTo(EngineRole.LEADER);
            assertThat(status.membership().voters()).containsExactly(only.address());
            assertThat(status.leader()).contains(only.address());
        }
    }

    /** Once started, SOFAJRaft's timer for read timeouts would wake up every millisecond until the process exits. */
    @Test
    void shouldNotStartReadIndexTimeoutTimer() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember only = cluster.awaitLeader();
            only.putAndWait("a", "1");
            assertThat(only.read("a")).isEqualTo("1");

            assertThat(Thread.getAllStackTraces().keySet())
                    .extracting(Thread::getName)
                    .noneMatch(name -> name.startsWith("read-index.timeout"));
        }
    }

    @Test
    void shouldKeepAcknowledgedWritesAcrossRestart() throws Exception {
        try (TestCluster cluster = TestCluster.of(1, directory)) {
            TestMember only = cluster.awaitLeader();
            for (int i = 0; i < 50; i++) {
                only.putAndWait("key" + i, "value" + i);
            }
            long term = only.leadingTerm();
            only.stop();

            only.restart(FIRST_EPOCH);

            assertThat(cluster.awaitLeader().leadingTerm()).isGreaterThan(term);
            assertThat(only.read("key0")).isEqualTo("value0");
            assertThat(only.read("key49")).isEqualTo("value49");
        }
    }

    @Test
    void shouldReplicateToFollowersAndReadThereLinearizably() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            for (int i = 0; i < 20; i++) {
                leader.putAndWait("key", "value" + i);
                for (TestMember member : cluster.members()) {
                    assertThat(member.read("key")).isEqualTo("value" + i);
                }
            }
            assertThat(leader.engine().status().membership().voters()).hasSize(3);
        }
    }

    @Test
    void shouldRejectAProposalOnAFollowerAsNotLeader() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            cluster.awaitLeader();

            Throwable failure = Await.failure(cluster.follower().put("key", "value"));

            assertThat(failure).isInstanceOf(ProposalRejectedException.class);
            assertThat(((ProposalRejectedException) failure).reason()).isEqualTo(ProposalRejectionReason.NOT_LEADER);
        }
    }

    @Test
    void shouldFailOverAndLetOldLeaderRejoin() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember old = cluster.awaitLeader();
            old.putAndWait("before", "1");
            old.stop();

            TestMember next = cluster.awaitLeader();
            assertThat(next.read("before")).isEqualTo("1");
            next.putAndWait("after", "2");
            old.restart(FIRST_EPOCH);

            Await.until("the old leader follows", () -> "2".equals(old.readLocal("after")));
            assertThat(old.read("after")).isEqualTo("2");
        }
    }

    @Test
    void shouldKeepAcknowledgedWritesWhenAllMembersRestart() throws Exception {
        try (TestCluster cluster = TestCluster.of(3, directory)) {
            TestMember leader = cluster.awaitLeader();
            for (int i = 0; i < 100; i++) {
                leader.putAndWait("key" + i, "value" + i);
            }
            cluster.members().forEach(TestMember::stop);
            for (TestMember member : cluster.members()) {
                member.restart(FIRST_EPOCH);
            }
            TestMember next = cluster.awaitLeader();
            // On a busy machine, a second election can follow. The read is linearizable on a follower too.
            cluster.change(anyLeader -> next.engine().readIndex());
            for (int i = 0; i < 100; i++) {
                assertThat(next.readLocal("key" + i)).isEqualTo("value" + i);
            }
        }
    }
}
