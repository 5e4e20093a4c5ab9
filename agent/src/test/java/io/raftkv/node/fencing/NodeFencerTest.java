package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.from;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.command.StateHeader;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.bootstrap.FenceRecord;
import io.raftkv.node.bootstrap.FenceStore;
import io.raftkv.node.bootstrap.HigherEpochMember;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.raft.Await;
import io.raftkv.raft.RaftEngineStub;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What silences a node, and what only claims to. */
final class NodeFencerTest {
    private final HelloFixture node = new HelloFixture();

    @Test
    void shouldNotTrustUnsolicitedHello() {
        node.world.put("http://node2:8080", from("node2").hello());

        node.service.hello(from("node2").epoch(7).leads().hello(), true);
        node.service.hello(from("stranger").epoch(7).leads().hello(), true);

        assertThat(node.asked).containsExactly("http://node2:8080");
        assertThat(node.gate.rejection()).isEmpty();
        assertThat(node.remembered).isEmpty();
        assertThat(node.fence.isFenced()).isFalse();
    }

    @Test
    void shouldBeSupersededOnceMemberConfirmsEpochAtRecordedAddress() {
        node.world.put(
                "http://node2:8080",
                from("node2").epoch(7).follows("node2:7000").hello());

        node.service.hello(from("node2").epoch(7).hello(), true);

        assertThat(node.gate.isClosed(NotServingReason.SUPERSEDED)).isTrue();
        assertThat(node.gate.isFenced()).isTrue();
        assertThat(node.remembered).containsExactly(FenceReason.SUPERSEDED);
        Await.until("the engine stops", node.engineStopped::get);
    }

    @Test
    void shouldSuspendOnLeaderlessHigherEpochAndResumeWhenMemberReturns() {
        node.introductions.onResponse(from("node2").epoch(7).hello());
        assertThat(node.gate.isClosed(NotServingReason.SUSPENDED)).isTrue();
        assertThat(node.gate.isFenced()).as("it votes all the same").isFalse();
        assertThat(node.remembered).isEmpty();
        assertThat(node.engineStopped).isFalse();

        node.introductions.onResponse(from("node3").hello());
        assertThat(node.gate.isClosed(NotServingReason.SUSPENDED)).isTrue();

        node.introductions.onResponse(from("node2").hello());
        assertThat(node.gate.rejection()).isEmpty();
    }

    @Test
    void shouldResumeAfterOperatorRemovesMemberWithHigherEpoch() {
        node.introductions.onResponse(from("node2").epoch(7).hello());

        assertThat(node.gate.rejection()).isPresent();
        assertThat(node.gate.rejection().get().getMessage()).contains("raftkvctl remove node2");
        assertThat(node.gate.fenceRejection()).isEmpty();
        assertThat(node.gate.faultRejection()).isPresent();

        node.remove("node3");
        node.fence.dropFormerMembers(node.directory.contents());
        assertThat(node.gate.isClosed(NotServingReason.SUSPENDED)).isTrue();
        node.remove("node2");
        node.fence.dropFormerMembers(node.directory.contents());
        assertThat(node.gate.rejection()).isEmpty();
    }

    @Test
    void shouldPersistLeaderlessHigherEpochUntilMemberReturnsOrIsRemoved() {
        node.introductions.onResponse(from("node2").epoch(7).hello());
        node.introductions.onResponse(from("node3").epoch(8).hello());
        assertThat(node.memory.ahead)
                .containsExactly(new HigherEpochMember("node2", 7), new HigherEpochMember("node3", 8));

        node.introductions.onResponse(from("node3").epoch(9).hello());
        assertThat(node.memory.ahead)
                .containsExactly(new HigherEpochMember("node2", 7), new HigherEpochMember("node3", 9));
        assertThat(node.gate.problems(true).get(0).text()).contains("node3 in epoch 9");

        node.introductions.onResponse(from("node2").hello());
        assertThat(node.memory.ahead).containsExactly(new HigherEpochMember("node3", 9));
        assertThat(node.gate.problems(true).get(0).text()).doesNotContain("node2");

        node.remove("node3");
        node.fence.dropFormerMembers(node.directory.contents());
        assertThat(node.memory.ahead).isEmpty();
        assertThat(node.gate.rejection()).isEmpty();
    }

    @Test
    void shouldStaySuspendedAfterRestartUntilHigherEpochIsResolved() {
        node.fence.restoreSuspension(List.of(new HigherEpochMember("node2", 7)));
        assertThat(node.gate.isClosed(NotServingReason.SUSPENDED)).isTrue();
        assertThat(node.gate.fenceRejection()).isEmpty();
        assertThat(node.engineStopped).isFalse();

        node.introductions.onResponse(from("node3").leads().hello());
        assertThat(node.gate.isClosed(NotServingReason.SUSPENDED)).isTrue();

        node.remove("node2");
        node.fence.dropFormerMembers(node.directory.contents());
        assertThat(node.gate.rejection()).isEmpty();
        assertThat(node.memory.ahead).isEmpty();
    }

    @Test
    void shouldNotBeSuspendedByNonMemberOnceOwnJoinIsApplied() {
        Map<Boolean, Boolean> suspended = new HashMap<>();
        for (boolean knowsOwnJoin : new boolean[] {false, true}) {
            ServingGate gate = new ServingGate();
            NodeFencer fence = new NodeFencer(
                    HelloFixture.SELF,
                    new StoppedEngine(0, 0),
                    gate,
                    () -> knowsOwnJoin,
                    new HelloFixture.Remembered(),
                    failure -> {});
            fence.restoreSuspension(List.of(new HigherEpochMember("configured", 7)));
            fence.dropFormerMembers(node.directory.contents());
            suspended.put(knowsOwnJoin, gate.isClosed(NotServingReason.SUSPENDED));
        }
        assertThat(suspended).containsEntry(false, true).containsEntry(true, false);
    }

    @Test
    void shouldNotResumeUntilSuspensionIsClearedOnDisk() {
        ServingGate gate = new ServingGate();
        List<Throwable> fatal = new ArrayList<>();
        FenceStore broken = new HelloFixture.Remembered() {
            @Override
            public void saveSuspension(List<HigherEpochMember> members) throws IOException {
                throw new IOException("Input/output error");
            }
        };
        NodeFencer fence =
                new NodeFencer(HelloFixture.SELF, new StoppedEngine(0, 0), gate, () -> true, broken, failure -> {
                    assertThat(gate.isClosed(NotServingReason.SUSPENDED)).isTrue();
                    fatal.add(failure);
                });
        fence.restoreSuspension(List.of(new HigherEpochMember("node2", 7)));

        node.remove("node2");
        fence.dropFormerMembers(node.directory.contents());

        assertThat(fatal).hasSize(1);
    }

    @Test
    void shouldMarkDataDirectoryStaleAndRefuseToRestart() {
        node.introductions.onResponse(
                from("node2").recorded("i1", BootIdCodec.of(9, 1), false).hello());
        assertThat(node.gate.isClosed(NotServingReason.DISOWNED)).isTrue();
        assertThat(node.remembered).containsExactly(FenceReason.OLD_COPY);

        HelloFixture next = new HelloFixture();
        StartupFenceCheck inquiry = new StartupFenceCheck(HelloFixture.SELF, StateHeader.EMPTY, null);
        for (FenceReason kind : List.of(FenceReason.OLD_COPY, FenceReason.OTHER_INSTANCE)) {
            assertThatThrownBy(() -> inquiry.mayParticipate(
                            Optional.of(new FenceRecord(kind, 1, "node2")),
                            Set.of("http://node2:8080"),
                            Duration.ZERO,
                            next.fence,
                            next.gate))
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("node2")
                    .hasMessageContaining("raftkvctl replace node1");
        }
    }

    @Test
    void shouldNotContactAddressFromUnverifiedHello() {
        node.service.hello(from("node2").epoch(7).http("http://evil:8080").hello(), true);
        node.clockNanos.addAndGet(HelloVerifier.MIN_INTERVAL.toNanos());
        node.service.hello(from("node2").epoch(7).http("http://node2:8080/x?y=").hello(), true);
        node.clockNanos.addAndGet(HelloVerifier.MIN_INTERVAL.toNanos());
        node.service.hello(from("node2").epoch(7).http("http://evil@node2:9090").hello(), true);

        assertThat(node.asked).containsOnly("http://node2:8080");
    }

    @Test
    void shouldFindMemberOnNewPortWithoutDowngradingTls() {
        node.service.hello(from("node2").http("https://node2:8443").hello(), true);
        assertThat(node.asked).containsExactly("https://node2:8443");

        node.record("node3", "https://node3:8443", MemberIntent.VOTER);
        node.service.hello(from("node3").http("http://node3:8080").hello(), true);
        assertThat(node.asked).containsExactly("https://node2:8443", "https://node3:8443");
    }

    @Test
    void shouldAllowTlsDowngradeOnlyForAuthenticatedMemberWhenPlaintextIsAccepted() {
        HelloFixture opening = new HelloFixture(true);
        for (String id : List.of("node2", "node3")) {
            opening.record(id, "https://" + id + ":8080", MemberIntent.VOTER);
            opening.service.hello(from(id).http("http://" + id + ":8080").hello(), id.equals("node2"));
        }

        assertThat(opening.asked).containsExactly("http://node2:8080", "https://node3:8080");
    }

    @Test
    void shouldVerifyEachMemberAtMostOncePerSecond() {
        for (int i = 0; i < 1000; i++) {
            node.service.hello(from("node2").epoch(7).hello(), true);
            node.service.hello(from("stranger" + i).epoch(7).hello(), true);
        }
        assertThat(node.asked).hasSize(1);

        node.clockNanos.addAndGet(Duration.ofSeconds(1).toNanos());
        node.service.hello(from("node2").epoch(7).hello(), true);
        assertThat(node.asked).hasSize(2);
    }

    @Test
    void shouldIgnoreStateHashAndAddressInUnsolicitedHello() {
        node.service.hello(
                from("node2")
                        .http("http://evil:8080")
                        .hash(100_000, "aa")
                        .bootId(BootIdCodec.of(99, 0))
                        .hello(),
                true);

        assertThat(node.peers.recent("node2", Duration.ofHours(1))).isEmpty();
    }

    @Test
    void shouldStopEngineStartedAfterFencing() {
        HelloFixture other = new HelloFixture();
        NodeFencer fence = new NodeFencer(
                HelloFixture.SELF,
                new StoppedEngine(0, 0),
                other.gate,
                () -> true,
                new HelloFixture.Remembered(),
                failure -> {});
        fence.onHelloResponse(from("node2").epoch(7).leads().hello());
        assertThat(fence.isFenced()).isTrue();

        java.util.concurrent.atomic.AtomicBoolean closed = new java.util.concurrent.atomic.AtomicBoolean();
        fence.attachEngine(new RaftEngineStub() {
            @Override
            public void close() {
                closed.set(true);
            }
        });
        Await.until("the late engine is stopped", closed::get);
    }
}
