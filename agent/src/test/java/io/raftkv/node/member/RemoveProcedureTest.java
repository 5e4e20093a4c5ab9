package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.cluster.RemoveRequest;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MembershipWriter;
import io.raftkv.node.cluster.SystemRecordCache;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.PeerTraffic;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a removal that a failed leader has started, so fewer voters may be reachable than that leader counted. */
class RemoveProcedureTest {
    private static final Duration WINDOW = Duration.ofMillis(1);
    private static final PeerAddress SELF = HelloFixture.SELF.address();
    private static final PeerAddress FORMER_LEADER = PeerAddress.parse("node2:7000");
    private static final PeerAddress LEAVING = PeerAddress.parse("node3:7000");

    private final Map<PeerAddress, PeerProgress> progress = new HashMap<>();
    private final Map<PeerAddress, PeerTraffic> traffic = new HashMap<>();
    private final Engine engine = new Engine();
    private final MemberRecord member =
            new MemberRecord(TestNodeDescriptions.at("node3", LEAVING.toString(), null), MemberIntent.LEAVING);

    /** The former leader last responded 60 seconds ago. */
    @Test
    void shouldDeferRemovalThatWouldLoseQuorum() {
        progress.put(LEAVING, new PeerProgress(9, 0, false));
        progress.put(FORMER_LEADER, new PeerProgress(9, 60_000, false));

        assertThatThrownBy(this::resumeRemoval)
                .isInstanceOf(ApiException.class)
                .hasMessageStartingWith("node3 will be removed as soon as enough of the other voters are reachable");
        assertThat(engine.removed).isNull();
    }

    /** The voter responded a moment ago, but no longer responds to heartbeats. */
    @Test
    void shouldNotCountVoterThatJustFailed() {
        progress.put(LEAVING, new PeerProgress(9, 0, false));
        progress.put(FORMER_LEADER, new PeerProgress(9, 0, false));
        traffic.put(FORMER_LEADER, new PeerTraffic(1, 1, 0, 5, 1));

        assertThatThrownBy(this::resumeRemoval)
                .isInstanceOf(ApiException.class)
                .hasMessageStartingWith("node3 will be removed as soon as enough of the other voters are reachable");
        assertThat(engine.removed).isNull();
    }

    @Test
    void shouldCompleteRemovalOnceFormerLeaderReturns() {
        progress.put(LEAVING, new PeerProgress(9, 0, false));
        progress.put(FORMER_LEADER, new PeerProgress(9, 0, false));

        assertThatThrownBy(this::resumeRemoval).isInstanceOf(RemovalRequested.class);
        assertThat(engine.removed).isEqualTo(LEAVING);
    }

    @Test
    @Timeout(30)
    void shouldNotWaitForTheStoppedNodeThatIsBeingRemoved() {
        progress.put(LEAVING, new PeerProgress(9, 0, false));
        progress.put(FORMER_LEADER, new PeerProgress(9, 0, false));
        traffic.put(LEAVING, new PeerTraffic(1, 1, 0, 5, 1));

        assertThatThrownBy(() -> procedure(Duration.ofHours(1)).remove(new RemoveRequest("node3", null)))
                .isInstanceOf(RemovalRequested.class);
    }

    private void resumeRemoval() {
        procedure(WINDOW).resume(member);
    }

    private RemoveProcedure procedure(Duration contactWindow) {
        MemberRecordCache directory = new MemberRecordCache();
        directory.onApplied(MemberRecordCache.memberKey("node3"), new StoredValue(1, SystemRecordCache.encode(member)));
        LeaderTracker leaderTracker = new LeaderTracker(engine, directory);
        ClusterView view = new ClusterView(
                HelloFixture.SELF, engine, directory, new PeerHelloCache(() -> 0), new MatchIndexCache(), WINDOW);
        LeadershipTransferProcedure transfer =
                new LeadershipTransferProcedure(engine, view, leaderTracker, contactWindow, WINDOW);
        MembershipWriter changes = new MembershipWriter(engine, null, leaderTracker, () -> true, WINDOW);
        return new RemoveProcedure(HelloFixture.SELF, directory, changes, transfer);
    }

    /**
     * Aborts the procedure once it has asked the engine for the removal, because the later steps are not under test.
     */
    private static final class RemovalRequested extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final class Engine extends RaftEngineStub {
        private PeerAddress removed;

        @Override
        public EngineStatus status() {
            Membership membership = new Membership(List.of(SELF, FORMER_LEADER, LEAVING), List.of());
            return new EngineStatus(EngineRole.LEADER, Optional.of(SELF), 2, 9, 9, 9, membership);
        }

        @Override
        public Map<PeerAddress, PeerProgress> progress() {
            return progress;
        }

        @Override
        public Map<PeerAddress, PeerTraffic> traffic() {
            return traffic;
        }

        @Override
        public CompletableFuture<Void> remove(PeerAddress peer) {
            removed = peer;
            throw new RemovalRequested();
        }
    }
}
