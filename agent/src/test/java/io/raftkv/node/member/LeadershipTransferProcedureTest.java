package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.LeaderTracker;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.fencing.HelloSender;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.RaftEngineStub;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/**
 * Tests how a leader chooses a successor if the request names none, and how long it waits. In order of priority, it
 * prefers a voter that is reachable, is not drained, is nearly caught up and has the longest uptime. The leader's log
 * ends at index 110, and a {@link PeerProgress} has a voter's match index and the milliseconds since its last response.
 */
final class LeadershipTransferProcedureTest {
    private static final Duration CONTACT_WINDOW = Duration.ofMillis(100);
    private static final PeerAddress NODE2 = new PeerAddress("node2", 7000);
    private static final PeerAddress NODE3 = new PeerAddress("node3", 7000);

    private final AtomicLong nanos = new AtomicLong();
    private final PeerHelloCache peers = new PeerHelloCache(nanos::get);
    private final Map<PeerAddress, PeerProgress> progress = new HashMap<>();

    @Test
    void shouldChooseMostUpToDateVoter() {
        progress.put(NODE2, new PeerProgress(90, 10, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        assertThat(chosenSuccessor()).isEqualTo("node3");

        progress.put(NODE2, new PeerProgress(110, 10, false));
        assertThat(chosenSuccessor()).isEqualTo("node2");
    }

    @Test
    void shouldSkipAVoterThatDoesNotRespondToHellos() {
        progress.put(NODE2, new PeerProgress(1, 10, false));
        progress.put(NODE3, new PeerProgress(110, 10, false));
        receiveHello("node2", false);

        assertThat(chosenSuccessor()).isEqualTo("node2");
    }

    @Test
    void shouldSkipDrainedVoterEvenIfMoreUpToDate() {
        progress.put(NODE2, new PeerProgress(90, 10, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        receiveHello("node3", true);
        assertThat(chosenSuccessor()).isEqualTo("node2");

        receiveHello("node3", false);
        assertThat(chosenSuccessor()).isEqualTo("node3");
    }

    @Test
    void shouldChooseADrainedVoterRatherThanNone() {
        progress.put(NODE2, new PeerProgress(90, CONTACT_WINDOW.toMillis() + 1, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        receiveHello("node2", false);
        receiveHello("node3", true);

        assertThat(chosenSuccessor()).isEqualTo("node3");
    }

    @Test
    void shouldIgnoreStaleDrainStatus() {
        progress.put(NODE2, new PeerProgress(90, 10, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        receiveHello("node3", true);
        nanos.addAndGet(HelloSender.MAX_HELLO_AGE.toNanos() + 1);

        assertThat(chosenSuccessor()).isEqualTo("node3");
    }

    @Test
    void shouldChooseEligibleVoterWithLongestUptime() {
        progress.put(NODE2, new PeerProgress(90, 10, false));
        progress.put(NODE3, new PeerProgress(110, 10, false));
        peers.update(hello("node2", 1, false, 1_000L));
        nanos.addAndGet(Duration.ofSeconds(4).toNanos());
        peers.update(hello("node3", 1, false, 3_000L));
        assertThat(chosenSuccessor())
                .as("node2's uptime has grown to five seconds")
                .isEqualTo("node2");

        progress.put(NODE2, new PeerProgress(9, 10, false));
        assertThat(chosenSuccessor()).as("node2 is far behind").isEqualTo("node3");

        progress.put(NODE2, new PeerProgress(110, 10, false));
        peers.update(hello("node2", 1, true, 5_000L));
        assertThat(chosenSuccessor()).as("node2 is drained").isEqualTo("node3");
    }

    @Test
    void shouldSkipVoterThatRestartedSinceLastResponse() {
        progress.put(NODE2, new PeerProgress(110, 10, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        peers.update(hello("node2", 1, false, 60_000L));
        peers.update(hello("node3", 1, false, 3_000L));

        peers.onIncomingHello(hello("node2", 2, false, null));
        assertThat(chosenSuccessor()).isEqualTo("node3");

        peers.update(hello("node2", 1, false, 60_000L));
        assertThat(chosenSuccessor())
                .as("node2's own response overrides the incoming hello")
                .isEqualTo("node2");
    }

    /** A fast rolling restart can finish before the leader's next round of hellos. */
    @Test
    void shouldChooseEarliestStartedVoterWhenNeitherRespondedSinceRestart() {
        progress.put(NODE2, new PeerProgress(100, 10, false));
        progress.put(NODE3, new PeerProgress(110, 10, false));
        peers.update(hello("node2", 1, false, 3_000L));
        peers.update(hello("node3", 1, false, 60_000L));

        peers.onIncomingHello(hello("node2", 2, false, null));
        nanos.addAndGet(Duration.ofSeconds(3).toNanos());
        peers.onIncomingHello(hello("node3", 2, false, null));
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        peers.onIncomingHello(hello("node2", 2, false, 4_000L));

        assertThat(chosenSuccessor()).isEqualTo("node2");
    }

    @Test
    void shouldMeasureUptimeOfOlderVersionFromFirstHello() {
        progress.put(NODE2, new PeerProgress(100, 10, false));
        progress.put(NODE3, new PeerProgress(110, 10, false));
        peers.update(hello("node2", 1, false, null));
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        peers.update(hello("node2", 1, false, null));
        peers.update(hello("node3", 1, false, 3_000L));
        assertThat(chosenSuccessor()).isEqualTo("node2");

        peers.update(hello("node2", 2, false, null));
        assertThat(chosenSuccessor()).isEqualTo("node3");
    }

    /** If all machines shut down together, the successor stops too, so waiting for it cannot succeed. */
    @Test
    void shouldFailFastWhenSuccessorAlsoStops() {
        progress.put(NODE2, new PeerProgress(110, 10, false));
        InstantTransferEngine stopping = new InstantTransferEngine() {
            @Override
            public CompletableFuture<Void> transferLeadership(PeerAddress to) {
                progress.put(to, new PeerProgress(110, CONTACT_WINDOW.toMillis() + 1, false));
                return CompletableFuture.completedFuture(null);
            }
        };

        assertThatThrownBy(transfer(stopping, Duration.ofMinutes(1))::transferToBestSuccessor)
                .hasMessageContaining("node2, which no longer responds");
    }

    private void receiveHello(String node, boolean drained) {
        peers.update(hello(node, 1, drained, null));
    }

    private static PeerHello hello(String id, long bootId, boolean drained, Long uptimeMillis) {
        NodeDescription node = new NodeDescription(id, id + ":7000", null, null, bootId, null, null);
        return new PeerHello(
                node,
                "c",
                1,
                "Follower",
                1,
                null,
                null,
                true,
                false,
                drained,
                null,
                null,
                null,
                uptimeMillis,
                null,
                null,
                null,
                null);
    }

    private String chosenSuccessor() {
        return transfer(new InstantTransferEngine(), Duration.ofSeconds(5))
                .transfer(new TransferRequest(null), () -> {})
                .leader();
    }

    private LeadershipTransferProcedure transfer(RaftEngine engine, Duration timeout) {
        MemberRecordCache directory = new MemberRecordCache();
        ClusterView view =
                new ClusterView(HelloFixture.SELF, engine, directory, peers, new MatchIndexCache(), CONTACT_WINDOW);
        return new LeadershipTransferProcedure(
                engine, view, new LeaderTracker(engine, directory), CONTACT_WINDOW, timeout);
    }

    /** Completes a leadership transfer immediately. */
    private class InstantTransferEngine extends RaftEngineStub {
        private PeerAddress leader = HelloFixture.SELF.address();

        @Override
        public EngineStatus status() {
            boolean leads = leader.equals(HelloFixture.SELF.address());
            return new EngineStatus(
                    leads ? EngineRole.LEADER : EngineRole.FOLLOWER,
                    Optional.of(leader),
                    leads ? 1 : 2,
                    leads ? 110 : 111,
                    110,
                    110,
                    new Membership(List.of(HelloFixture.SELF.address(), NODE2, NODE3), List.of()));
        }

        @Override
        public Map<PeerAddress, PeerProgress> progress() {
            return progress;
        }

        @Override
        public CompletableFuture<Void> transferLeadership(PeerAddress to) {
            leader = to;
            return CompletableFuture.completedFuture(null);
        }
    }
}
