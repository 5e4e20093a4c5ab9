package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.cluster.TransferResponse;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.PeerTraffic;
import io.raftkv.raft.RaftEngineStub;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which transfers a leader accepts, and that it decides only after the other voters have had time to respond. */
final class LeadershipTransferTest {
    private static final PeerAddress NODE1 = HelloFixture.SELF.address();
    private static final PeerAddress NODE2 = new PeerAddress("node2", 7000);
    private static final PeerProgress NO_CONTACT = new PeerProgress(0, -1, false);
    private static final Duration SHORT = Duration.ofMillis(10);
    private static final Duration LONG = Duration.ofMinutes(1);

    private final LeaderFixture cluster = new LeaderFixture();
    private final Engine engine = new Engine();
    private int starts;

    @BeforeEach
    void start() {
        cluster.transfersSucceed = true;
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"node3, node3, 1", "node3:7000, node3, 1", "' ', node2, 1", "node1, node1, 0"})
    void shouldTransferToTheNamedVoterUnlessItLeads(String target, String leader, int elections) {
        long term = cluster.status().term();

        TransferResponse response = transfer(target, LONG, LONG);

        assertThat(response.leader()).isEqualTo(leader).isEqualTo(cluster.leader);
        assertThat(response.term()).isEqualTo(term + elections);
        assertThat(starts).isEqualTo(elections);
    }

    @ParameterizedTest
    @CsvSource({
        "node1, node4, CONFLICT",
        "node1, node9, NODE_NOT_FOUND",
        "node1, node2, CONFLICT",
        "node1,      , CONFLICT",
        "node2, node2, NO_LEADER"
    })
    void shouldRejectATransferWithoutAReachableVoterOrOnAFollower(String leader, String target, ErrorCode code) {
        cluster.leader = leader;
        cluster.down.addAll(List.of("node2", "node3"));

        cluster.assertRejects(code, () -> transfer(target, SHORT, LONG));

        assertThat(cluster.transfers).isEmpty();
        assertThat(starts).isZero();
    }

    @Test
    void shouldPreferASuccessorWithDiskSpace() {
        cluster.storage.put("node2", new PeerStorageStatus(99, 100, false, false, false, null, false));
        cluster.replication.put("node3", new PeerProgress(1, SHORT.toMillis(), false));
        cluster.exchangeHellos();

        assertThat(transfer(null, SHORT, LONG).leader()).isEqualTo("node3");
    }

    @Test
    void shouldWaitForTheTargetsFirstContactAfterAnElection() {
        cluster.replication.put("node2", NO_CONTACT);
        engine.later(cluster.replication::clear);

        assertThat(transfer("node2", LONG, LONG).leader()).isEqualTo("node2");
    }

    @Test
    void shouldStopWaitingForTheTargetWhenDeposed() {
        cluster.replication.put("node2", NO_CONTACT);
        engine.later(() -> cluster.leader = "node3");

        cluster.assertRejects(ErrorCode.NO_LEADER, () -> transfer("node2", LONG, LONG));
    }

    /** Clients can write again only after the new leader has committed an entry of its own term. */
    @Test
    void shouldRespondOnlyAfterTheNewLeadersFirstCommit() {
        engine.duringTransfer.addAll(List.of(
                status(EngineRole.LEADER, NODE1, 2, 1_002),
                status(EngineRole.FOLLOWER, null, 3, 1_002),
                status(EngineRole.FOLLOWER, NODE2, 3, 1_002),
                status(EngineRole.FOLLOWER, NODE2, 3, 1_003)));

        assertThat(transfer("node2", LONG, LONG).term()).isEqualTo(3);

        assertThat(engine.duringTransfer).isEmpty();
    }

    @Test
    void shouldReportAnUnknownOutcomeIfTheTargetLosesTheElection() {
        engine.duringTransfer.addAll(Collections.nCopies(1_000, status(EngineRole.LEADER, NODE1, 4, 1_003)));

        cluster.assertRejects(ErrorCode.OUTCOME_UNKNOWN, () -> transfer("node2", LONG, SHORT));
    }

    @Test
    void shouldCountAVoterThatFirstRespondsShortlyAfterAnElection() {
        cluster.replication.put("node2", NO_CONTACT);
        engine.later(cluster.replication::clear);

        assertThat(procedure(LONG, LONG).probeFailureTolerance()).isOne();
    }

    @Test
    void shouldWaitForAFreshHeartbeatFromEveryVoter() {
        engine.traffic = Map.of(NODE2, PeerTraffic.NONE);
        engine.later(() -> engine.traffic = Map.of(NODE2, new PeerTraffic(1, 1, 0, 1, 1)));

        assertThat(procedure(LONG, LONG).probeVoters()).hasSize(3).allMatch(VoterLiveness::alive);
    }

    private TransferResponse transfer(String target, Duration contactWindow, Duration timeout) {
        return procedure(contactWindow, timeout).transfer(new TransferRequest(target), () -> starts++);
    }

    private LeadershipTransferProcedure procedure(Duration contactWindow, Duration timeout) {
        return new LeadershipTransferProcedure(engine, cluster.view(), cluster.tracker(), contactWindow, timeout);
    }

    private EngineStatus status(EngineRole role, PeerAddress leader, long term, long index) {
        Membership membership = cluster.status().membership();
        return new EngineStatus(role, Optional.ofNullable(leader), term, index, index, index, membership);
    }

    /** Changes the fixture's state while the procedure is polling. */
    private final class Engine extends RaftEngineStub {
        /** The results of the first status checks after a transfer has begun. */
        private final Deque<EngineStatus> duringTransfer = new ArrayDeque<>();

        private Map<PeerAddress, PeerTraffic> traffic = Map.of();
        private Runnable event = () -> {};
        private int polls;

        /** Runs the event after the procedure has polled in vain several times. */
        void later(Runnable delayed) {
            event = delayed;
        }

        private void poll() {
            if (++polls == 4) {
                event.run();
            }
        }

        @Override
        public EngineStatus status() {
            return cluster.transfers.isEmpty() || duringTransfer.isEmpty() ? cluster.status() : duringTransfer.remove();
        }

        @Override
        public Map<PeerAddress, PeerProgress> progress() {
            poll();
            return cluster.progress();
        }

        @Override
        public Map<PeerAddress, PeerTraffic> traffic() {
            poll();
            return traffic;
        }

        @Override
        public CompletableFuture<Void> transferLeadership(PeerAddress to) {
            return cluster.transferLeadership(to);
        }
    }
}
