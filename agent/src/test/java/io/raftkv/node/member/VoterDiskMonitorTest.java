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

/**
 * Tests when the leader node1, one of three voters, transfers leadership or rejects writes because of low disk space.
 * Each node has a reserve of 100 bytes. It is full below the reserve, and needs twice the reserve to take over.
 */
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
    private PeerStorageStatus leaderStorage = PLENTY;
    private final VoterDiskMonitor monitor = newMonitor();

    private VoterDiskMonitor newMonitor() {
        MemberRecordCache directory = new MemberRecordCache();
        ClusterView view = new ClusterView(HelloFixture.SELF, engine, directory, peers, new MatchIndexCache(), WINDOW);
        LeadershipTransferProcedure transfer = new LeadershipTransferProcedure(
                engine, view, new LeaderTracker(engine, directory), WINDOW, Duration.ofSeconds(5));
        return new VoterDiskMonitor(HelloFixture.SELF, () -> leaderStorage, engine, view, transfer, nanos::get);
    }

    private void receiveHello(String node, PeerStorageStatus storage) {
        receiveHello(node, storage, NODE1.toString());
    }

    private void receiveHello(String node, PeerStorageStatus storage, String leader) {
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
                null,
                null));
    }

    private String leaderAfterCheck() {
        monitor.check();
        return engine.leader.host();
    }

    @Test
    void shouldTransferLeadershipToVoterWithAmpleDiskSpace() {
        receiveHello("node2", ENOUGH);
        receiveHello("node3", PLENTY);
        assertThat(leaderAfterCheck()).isEqualTo("node1");

        leaderStorage = FULL;
        assertThat(leaderAfterCheck()).isEqualTo("node3");
    }

    /** After a transfer, the monitor waits ten minutes before the next one. */
    @Test
    void shouldNotFlapLeadership() {
        receiveHello("node2", PLENTY);
        receiveHello("node3", PLENTY);
        leaderStorage = FULL;
        assertThat(leaderAfterCheck()).isNotEqualTo("node1");

        engine.leader = NODE1;
        assertThat(leaderWithAmpleSpaceAfter(Duration.ofMinutes(9))).isEqualTo("node1");
        assertThat(leaderWithAmpleSpaceAfter(Duration.ofMinutes(1))).isNotEqualTo("node1");
    }

    @Test
    void shouldRetrySoonAfterFindingNoSuccessor() {
        receiveHello("node2", ENOUGH);
        receiveHello("node3", ENOUGH);
        leaderStorage = FULL;
        monitor.check();

        assertThat(leaderWithAmpleSpaceAfter(Duration.ofSeconds(9))).isEqualTo("node1");
        assertThat(leaderWithAmpleSpaceAfter(Duration.ofSeconds(1))).isNotEqualTo("node1");
    }

    private String leaderWithAmpleSpaceAfter(Duration time) {
        nanos.addAndGet(time.toNanos());
        receiveHello("node2", PLENTY);
        receiveHello("node3", PLENTY);
        return leaderAfterCheck();
    }

    @Test
    void shouldKeepLeadershipWithoutBetterCandidate() {
        leaderStorage = FULL;
        receiveHello("node2", ENOUGH);
        receiveHello("node3", ENOUGH);
        assertThat(leaderAfterCheck()).as("they would be full soon").isEqualTo("node1");

        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        receiveHello("node2", PLENTY);
        receiveHello("node3", FULL);
        assertThat(leaderAfterCheck()).as("a majority has no disk space").isEqualTo("node1");

        receiveHello("node3", null);
        assertThat(leaderAfterCheck())
                .as("an older version reports no storage status")
                .isEqualTo("node1");
    }

    @Test
    void shouldRejectWritesWhenMajorityLacksDiskSpace() {
        receiveHello("node2", FULL);
        receiveHello("node3", DELETED);
        monitor.check();
        assertThat(monitor.rejection()).map(ApiException::code).contains(ErrorCode.NO_SPACE);
        assertThat(monitor.rejection().orElseThrow().getMessage())
                .contains("node2 has 99B free, less than its reserve of 100B")
                .contains("the files of node3 were deleted");

        receiveHello("node2", ENOUGH);
        monitor.check();
        assertThat(monitor.rejection()).isEmpty();
    }

    /**
     * Two unreachable voters alone do not reject writes. Once one of them reports a full disk, only the leader is known
     * to have space, which is not a quorum.
     */
    @Test
    void shouldNotCountUnreachableVoterOnceAnotherIsFull() {
        monitor.check();
        assertThat(monitor.rejection()).isEmpty();

        receiveHello("node2", FULL);
        monitor.check();
        assertThat(monitor.rejection()).isPresent();
    }

    @Test
    void shouldReportWhetherOtherVotersHaveTheirFiles() {
        assertThat(monitor.isSafeWithoutThisNode()).as("no voter responds").isFalse();
        receiveHello("node2", FULL);
        receiveHello("node3", FULL);
        assertThat(monitor.isSafeWithoutThisNode()).isTrue();
        receiveHello("node3", DELETED);
        assertThat(monitor.isSafeWithoutThisNode()).isFalse();
        receiveHello("node3", FULL, null);
        assertThat(monitor.isSafeWithoutThisNode()).as("with a fenced voter").isFalse();
    }

    /** Completes a leadership transfer immediately. */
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
            PeerProgress reachable = new PeerProgress(110, 10, false);
            return Map.of(VOTERS.get(1), reachable, VOTERS.get(2), reachable);
        }

        @Override
        public CompletableFuture<Void> transferLeadership(PeerAddress to) {
            leader = to;
            return CompletableFuture.completedFuture(null);
        }
    }
}
