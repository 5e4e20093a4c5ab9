package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.RaftEngineStub;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Three voters, and {@code node1} leads: who should lead instead, and when nobody may write. */
final class VoterDiskMonitorTest {
    private static final PeerStorageStatus PLENTY = new PeerStorageStatus(300, 100, false, false, false, null, false);
    private static final PeerStorageStatus ENOUGH = new PeerStorageStatus(150, 100, false, false, false, null, false);
    private static final PeerStorageStatus FULL = new PeerStorageStatus(99, 100, false, false, false, null, false);
    private static final PeerStorageStatus DELETED = new PeerStorageStatus(300, 100, true, false, false, null, false);
    private static final Duration WINDOW = Duration.ofMillis(100);
    private static final PeerAddress NODE1 = HelloFixture.SELF.address();

    private final AtomicLong nanos = new AtomicLong();
    private final PeerHelloCache peers = new PeerHelloCache(nanos::get);
    private final Engine engine = new Engine();
    private PeerStorageStatus mine = PLENTY;
    private final VoterDiskMonitor voters = voters();

    private VoterDiskMonitor voters() {
        MemberRecordCache directory = new MemberRecordCache();
        ClusterView view = new ClusterView(HelloFixture.SELF, engine, directory, peers, new MatchIndexCache(), WINDOW);
        LeadershipTransferProcedure transfer = new LeadershipTransferProcedure(
                engine, view, new LeaderTracker(engine, directory), WINDOW, Duration.ofSeconds(5));
        return new VoterDiskMonitor(HelloFixture.SELF, () -> mine, engine, view, transfer, nanos::get);
    }

    private void says(String node, PeerStorageStatus storage) {
        says(node, storage, NODE1.toString());
    }

    private void says(String node, PeerStorageStatus storage, String leader) {
        peers.update(new PeerHello(
                TestNodeDescriptions.called(node),
                "c",
                1,
                "Follower",
                1,
                null,
                null,
                true,
                false,
                false,
                null,
                leader,
                storage,
                null,
                null,
                null,
                null));
    }

    private String leaderAfterLook() {
        voters.check();
        return engine.leader.host();
    }

    @Test
    void shouldTransferLeadershipToVoterWithAmpleDiskSpace() {
        says("node2", ENOUGH);
        says("node3", PLENTY);
        assertThat(leaderAfterLook()).isEqualTo("node1");

        mine = FULL;
        assertThat(leaderAfterLook()).isEqualTo("node3");
    }

    @Test
    void shouldNotFlapLeadership() {
        says("node2", PLENTY);
        says("node3", PLENTY);
        mine = FULL;
        assertThat(leaderAfterLook()).isNotEqualTo("node1");

        engine.leader = NODE1;
        assertThat(leaderWithAmpleSpaceAfter(Duration.ofMinutes(9))).isEqualTo("node1");
        assertThat(leaderWithAmpleSpaceAfter(Duration.ofMinutes(1))).isNotEqualTo("node1");
    }

    @Test
    void shouldRetrySoonAfterFindingNoSuccessor() {
        says("node2", ENOUGH);
        says("node3", ENOUGH);
        mine = FULL;
        voters.check();

        assertThat(leaderWithAmpleSpaceAfter(Duration.ofSeconds(9))).isEqualTo("node1");
        assertThat(leaderWithAmpleSpaceAfter(Duration.ofSeconds(1))).isNotEqualTo("node1");
    }

    private String leaderWithAmpleSpaceAfter(Duration time) {
        nanos.addAndGet(time.toNanos());
        says("node2", PLENTY);
        says("node3", PLENTY);
        return leaderAfterLook();
    }

    @Test
    void shouldKeepLeadershipWithoutBetterCandidate() {
        mine = FULL;
        says("node2", ENOUGH);
        says("node3", ENOUGH);
        assertThat(leaderAfterLook()).as("they would be full soon").isEqualTo("node1");

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        says("node2", PLENTY);
        says("node3", FULL);
        assertThat(leaderAfterLook()).as("a majority has no room").isEqualTo("node1");

        says("node3", null);
        assertThat(leaderAfterLook()).as("an earlier version does not tell").isEqualTo("node1");
    }

    @Test
    void shouldRejectWritesWhenMajorityLacksDiskSpace() {
        says("node2", FULL);
        says("node3", DELETED);
        voters.check();
        assertThat(voters.rejection()).map(ApiException::code).contains(ErrorCode.NO_SPACE);
        assertThat(voters.rejection().orElseThrow().getMessage())
                .contains("node2 has 99B free, less than its reserve of 100B")
                .contains("the files of node3 were deleted");

        says("node2", ENOUGH);
        voters.check();
        assertThat(voters.rejection()).isEmpty();
    }

    /** Silence of both is no reason, but the last one with room must not be filled up by a majority of two. */
    @Test
    void shouldNotCountUnreachableVoterOnceAnotherIsFull() {
        voters.check();
        assertThat(voters.rejection()).isEmpty();

        says("node2", FULL);
        voters.check();
        assertThat(voters.rejection()).isPresent();
    }

    @Test
    void shouldReportWhetherOtherVotersHaveTheirFiles() {
        assertThat(voters.isSafeWithoutThisNode()).as("nobody answers").isFalse();
        says("node2", FULL);
        says("node3", null);
        assertThat(voters.isSafeWithoutThisNode()).isTrue();
        says("node3", DELETED);
        assertThat(voters.isSafeWithoutThisNode()).isFalse();
        says("node3", FULL, null);
        assertThat(voters.isSafeWithoutThisNode()).as("with a fenced voter").isFalse();
    }

    /** Hands leadership over as soon as it is asked. */
    private static final class Engine extends RaftEngineStub {
        private static final List<PeerAddress> VOTERS =
                List.of(NODE1, new PeerAddress("node2", 7000), new PeerAddress("node3", 7000));

        private PeerAddress leader = NODE1;

        @Override
        public EngineStatus status() {
            boolean leads = leader.equals(NODE1);
            return new EngineStatus(
                    leads ? EngineRole.LEADER : EngineRole.FOLLOWER,
                    Optional.of(leader),
                    leads ? 1 : 2,
                    leads ? 110 : 111,
                    110,
                    110,
                    new Membership(VOTERS, List.of()));
        }

        @Override
        public Map<PeerAddress, PeerProgress> progress() {
            PeerProgress inTouch = new PeerProgress(110, 10, false);
            return Map.of(VOTERS.get(1), inTouch, VOTERS.get(2), inTouch);
        }

        @Override
        public CompletableFuture<Void> transferLeadership(PeerAddress to) {
            leader = to;
            return CompletableFuture.completedFuture(null);
        }
    }
}
