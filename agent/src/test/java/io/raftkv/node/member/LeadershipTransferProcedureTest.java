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
 * Whom a leader chooses when it is not told: in touch, in service, near enough, and longest running, in this order; and how long it
 * waits.
 */
final class LeadershipTransferProcedureTest {
    private static final Duration WINDOW = Duration.ofMillis(100);
    private static final PeerAddress NODE2 = new PeerAddress("node2", 7000);
    private static final PeerAddress NODE3 = new PeerAddress("node3", 7000);

    private final AtomicLong nanos = new AtomicLong();
    private final PeerHelloCache peers = new PeerHelloCache(nanos::get);
    private final Map<PeerAddress, PeerProgress> progress = new HashMap<>();

    @Test
    void shouldChooseMostUpToDateVoter() {
        progress.put(NODE2, new PeerProgress(90, 10, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        assertThat(chosen()).isEqualTo("node3");

        progress.put(NODE2, new PeerProgress(110, 10, false));
        assertThat(chosen()).isEqualTo("node2");
    }

    @Test
    void shouldSkipAVoterThatDoesNotRespondToHellos() {
        progress.put(NODE2, new PeerProgress(1, 10, false));
        progress.put(NODE3, new PeerProgress(110, 10, false));
        says("node2", false);

        assertThat(chosen()).isEqualTo("node2");
    }

    @Test
    void shouldSkipDrainedVoterEvenIfMoreUpToDate() {
        progress.put(NODE2, new PeerProgress(90, 10, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        says("node3", true);
        assertThat(chosen()).isEqualTo("node2");

        says("node3", false);
        assertThat(chosen()).isEqualTo("node3");
    }

    @Test
    void shouldChooseADrainedVoterRatherThanNone() {
        progress.put(NODE2, new PeerProgress(90, WINDOW.toMillis() + 1, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        says("node2", false);
        says("node3", true);

        assertThat(chosen()).isEqualTo("node3");
    }

    @Test
    void shouldIgnoreStaleDrainStatus() {
        progress.put(NODE2, new PeerProgress(90, 10, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        says("node3", true);
        nanos.addAndGet(HelloSender.MAX_HELLO_AGE.toNanos() + 1);

        assertThat(chosen()).isEqualTo("node3");
    }

    @Test
    void shouldChooseEligibleVoterWithLongestUptime() {
        progress.put(NODE2, new PeerProgress(90, 10, false));
        progress.put(NODE3, new PeerProgress(110, 10, false));
        peers.update(hello("node2", 1, false, 1_000L));
        nanos.addAndGet(Duration.ofSeconds(4).toNanos());
        peers.update(hello("node3", 1, false, 3_000L));
        assertThat(chosen()).as("five seconds by now").isEqualTo("node2");

        progress.put(NODE2, new PeerProgress(9, 10, false));
        assertThat(chosen()).as("far behind").isEqualTo("node3");

        progress.put(NODE2, new PeerProgress(110, 10, false));
        peers.update(hello("node2", 1, true, 5_000L));
        assertThat(chosen()).as("drained").isEqualTo("node3");
    }

    @Test
    void shouldSkipVoterThatRestartedSinceLastResponse() {
        progress.put(NODE2, new PeerProgress(110, 10, false));
        progress.put(NODE3, new PeerProgress(100, 10, false));
        peers.update(hello("node2", 1, false, 60_000L));
        peers.update(hello("node3", 1, false, 3_000L));

        peers.onIncomingHello(hello("node2", 2, false, null));
        assertThat(chosen()).isEqualTo("node3");

        peers.update(hello("node2", 1, false, 60_000L));
        assertThat(chosen()).as("the call was not its own").isEqualTo("node2");
    }

    /** A quick rolling restart is over before the leader asks again. */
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

        assertThat(chosen()).isEqualTo("node2");
    }

    @Test
    void shouldMeasureUptimeOfOlderVersionFromFirstHello() {
        progress.put(NODE2, new PeerProgress(100, 10, false));
        progress.put(NODE3, new PeerProgress(110, 10, false));
        peers.update(hello("node2", 1, false, null));
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        peers.update(hello("node2", 1, false, null));
        peers.update(hello("node3", 1, false, 3_000L));
        assertThat(chosen()).isEqualTo("node2");

        peers.update(hello("node2", 2, false, null));
        assertThat(chosen()).isEqualTo("node3");
    }

    /** When all machines are shut down together, nobody is left to wait for. */
    @Test
    void shouldFailFastWhenSuccessorAlsoStops() {
        progress.put(NODE2, new PeerProgress(110, 10, false));
        ObedientEngine stopping = new ObedientEngine() {
            @Override
            public CompletableFuture<Void> transferLeadership(PeerAddress to) {
                progress.put(to, new PeerProgress(110, WINDOW.toMillis() + 1, false));
                return CompletableFuture.completedFuture(null);
            }
        };

        assertThatThrownBy(transfer(stopping, Duration.ofMinutes(1))::transferToBestSuccessor)
                .hasMessageContaining("node2, which no longer responds");
    }

    private void says(String node, boolean drained) {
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
                null);
    }

    private String chosen() {
        return transfer(new ObedientEngine(), Duration.ofSeconds(5))
                .transfer(new TransferRequest(null), () -> {})
                .leader();
    }

    private LeadershipTransferProcedure transfer(RaftEngine engine, Duration timeout) {
        MemberRecordCache directory = new MemberRecordCache();
        ClusterView view = new ClusterView(HelloFixture.SELF, engine, directory, peers, new MatchIndexCache(), WINDOW);
        return new LeadershipTransferProcedure(engine, view, new LeaderTracker(engine, directory), WINDOW, timeout);
    }

    /** Hands leadership over as soon as it is asked. */
    private class ObedientEngine extends RaftEngineStub {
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
