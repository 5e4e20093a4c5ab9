package io.raftkv.node.fencing;

import static io.raftkv.node.cluster.HelloFixture.from;
import static io.raftkv.node.cluster.HelloFixture.member;
import static io.raftkv.node.cluster.HelloFixture.removal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkv.api.HealthProblem;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.command.StateHeader;
import io.raftkv.node.bootstrap.FenceEvidence;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.bootstrap.StartRefusedException;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.HelloFixture.HelloBuilder;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NotServingReason;
import io.raftkv.raft.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/**
 * Tests when node1 stops, when its fence is confirmed, and when it serves again. Node1 has the instance ID i1 and is in
 * epoch 1 with node2 and node3. A higher epoch without a leader suspends it: it rejects clients, but still votes. A
 * higher epoch with a leader, a removal or a stale data directory fences it, which also stops its Raft engine. The peer
 * that reported the reason is the witness. {@code recorded(instanceId, bootId, removed)} is a peer's record of node1.
 */
final class NodeFencerTest {
    private final HelloFixture node = new HelloFixture().withRunningEngine();

    private void assertServes() {
        assertThat(node.gate.rejection()).isEmpty();
        assertThat(node.stored).isEmpty();
        assertThat(node.engineStopped).isFalse();
        assertThat(node.exits).isEmpty();
    }

    private void assertSuspended() {
        assertThat(node.gate.isClosed(NotServingReason.SUSPENDED)).isTrue();
        assertThat(node.gate.fenceRejection())
                .as("the node can still remove a member")
                .isEmpty();
        assertThat(node.stored).isNotEmpty();
        assertThat(node.engineStopped).isFalse();
    }

    private void assertFenced(FenceReason reason, boolean confirmed) {
        assertThat(node.gate.isFenced()).isTrue();
        assertThat(node.engineStopped).isTrue();
        assertThat(node.stored)
                .extracting(FenceEvidence::fence, FenceEvidence::confirmed)
                .containsExactly(tuple(reason, confirmed));
        assertThat(node.exits).isEmpty();
    }

    private void assertRestartsToServe() {
        assertThat(node.stored).isEmpty();
        assertThat(node.exits).singleElement().isInstanceOf(FenceLiftedException.class);
        assertThat(node.gate.rejection()).as("without an engine").isPresent();
    }

    /** A witness "returns" when its address responds in this node's epoch again. */
    @Test
    void shouldSuspendOnALeaderlessHigherEpochUntilThatMemberReturns() {
        node.exchangeHello(from("node2").epoch(7));
        node.exchangeHello(from("node3").leads());
        assertSuspended();

        node.exchangeHello(from("node2"));
        assertServes();
    }

    @Test
    void shouldResumeOnlyAfterEveryWitnessIsRemovedOrHasReturned() {
        node.exchangeHello(from("node2").epoch(7));
        node.exchangeHello(from("node3").epoch(8));

        node.exchangeHello(from("node2"));
        node.fence.dropFormerMembers();
        assertSuspended();
        assertThat(node.gate.rejection().orElseThrow()).hasMessageContaining("raftkvctl remove node3");

        node.apply(removal("node3"));
        node.appliedIndex++;
        node.fence.dropFormerMembers();
        assertServes();
    }

    @Test
    void shouldNotResumeOnAResponseToAnEarlierHello() {
        node.exchangeHello(from("node2").epoch(7));
        CompletableFuture<PeerHello> delayed = node.sendHello("node2");
        node.exchangeHello(from("node2").epoch(7));

        delayed.complete(from("node2").hello());

        assertSuspended();
    }

    @Test
    void shouldStaySuspendedByAMemberWhoseJoinIsOnlyInTheWal() throws IOException {
        node.log(member("node4", "http://node4:8080", MemberIntent.VOTER));
        node.fence.restore(List.of(new FenceEvidence(null, "node4", null, 7, 0, false)));

        node.fence.dropFormerMembers();

        assertThat(node.gate.isClosed(NotServingReason.SUSPENDED)).isTrue();
    }

    @Test
    void shouldStaySuspendedWhenOnlyTheLatestWitnessReturns() {
        node.exchangeHello(from("node2").epoch(7));
        node.exchangeHello(from("node3").epoch(8));

        node.exchangeHello(from("node3"));

        assertSuspended();
        assertThat(node.stored).extracting(FenceEvidence::witness).containsExactly("node2");
    }

    @Test
    void shouldAcceptAWitnessFromAPeersLogUntilItsOwnStateIsAsNew() {
        node.appliedIndex = 10;
        node.exchangeHello(from("node2").members(11, "node1", "node2", "node3", "node4"));
        node.exchangeHello(from("node4").epoch(7));
        node.fence.dropFormerMembers();
        assertSuspended();

        // Another leader has overwritten the uncommitted join.
        node.appliedIndex = 11;
        node.fence.dropFormerMembers();
        assertServes();

        node.exchangeHello(from("node4").epoch(7));
        assertServes();
    }

    @Test
    void shouldResumeOnceTheWitnessHasMovedToAnotherAddress() throws IOException {
        node.exchangeHello(from("node2").epoch(7));
        assertSuspended();

        node.log(member("node2", "http://elsewhere:8080", MemberIntent.VOTER));
        node.fence.dropFormerMembers();

        assertServes();
    }

    @Test
    void shouldLiftASuspensionWithoutAUrlOnceTheWalShowsThatTheWitnessWasRemoved() throws IOException {
        node.fence.restore(List.of(new FenceEvidence(null, "node3", null, 7, 0, false)));
        node.log(removal("node3"));

        node.fence.dropFormerMembers();

        assertServes();
    }

    @Test
    void shouldStaySuspendedByAnUnknownWitnessUntilItsOwnJoinIsApplied() {
        node.apply(MemberRecordCache.delete("node1"));
        node.exchangeHello(from("node4").epoch(7));
        node.fence.dropFormerMembers();
        assertSuspended();

        node.record("node1", HelloFixture.SELF.http(), MemberIntent.VOTER);
        node.appliedIndex++;
        node.fence.dropFormerMembers();
        assertServes();
    }

    @Test
    void shouldIgnoreAnotherClusterAtAMembersAddress() {
        String otherCluster = new UUID(0, 1).toString();

        node.exchangeHello(from("node2").ofCluster(otherCluster).epoch(7).leads());
        node.exchangeHello(from("node2").ofCluster(otherCluster).reached("i1", 99));

        assertServes();
    }

    @Test
    void shouldOnlySuspendIfAnotherNodeLeadsAHigherEpochAtAMembersAddress() {
        for (int round = 0; round < 3; round++) {
            node.sendHello("node2").complete(from("copy").epoch(7).leads().hello());
            node.fence.dropFormerMembers();
            assertSuspended();
        }

        node.exchangeHello(from("node2"));
        assertServes();
    }

    @Test
    void shouldNotResumeUntilTheSuspensionIsClearedOnDisk() {
        node.exchangeHello(from("node2").epoch(7));
        node.diskFails = true;

        node.exchangeHello(from("node2"));

        assertThat(node.exits).singleElement().isInstanceOf(IOException.class);
        assertSuspended();
    }

    @Test
    void shouldLiftAnUnconfirmedSupersessionWhenTheMemberReturns() {
        CompletableFuture<PeerHello> concurrent = node.sendHello("node2");
        node.exchangeHello(from("node2").epoch(7).leads());
        concurrent.complete(from("node2").epoch(7).leads().hello());
        assertFenced(FenceReason.SUPERSEDED, false);

        node.exchangeHello(from("node2"));

        assertRestartsToServe();
    }

    @Test
    void shouldKeepAConfirmedSupersessionWhenTheMemberReturns() {
        node.exchangeHello(from("node2").epoch(7).leads());
        node.exchangeHello(from("node2").epoch(7).leads());

        node.exchangeHello(from("node2").members(5, "node1", "node2", "node3"));

        assertFenced(FenceReason.SUPERSEDED, true);
    }

    @Test
    void shouldIgnoreACopyAtAnAddressWhoseRemovalIsOnlyInTheWal() throws IOException {
        node.log(removal("node3"));
        node.exchangeHello(from("node3").epoch(7).leads());
        assertServes();

        node.log(member("node3", "http://elsewhere:8080", MemberIntent.VOTER), MemberRecordCache.delete("node2"));
        node.exchangeHello(from("node3").epoch(7).leads());
        node.exchangeHello(from("node2").epoch(7).leads());
        assertServes();
    }

    @Test
    void shouldIgnoreACopyAtAnAddressThatJoinedAndLeftWithinTheWal() throws IOException {
        node.log(member("node4", "http://node4:8080", MemberIntent.VOTER));
        node.log(removal("node4"));
        node.log(
                member("node4", "http://elsewhere:8080", MemberIntent.VOTER),
                MemberRecordCache.deleteTombstone("node4"));

        node.exchangeHello(from("node4").epoch(7).leads());

        assertServes();
    }

    @Test
    void shouldAcceptAConfiguredAddressOnlyAsTheSoleMember() {
        node.exchangeHello(from("configured").epoch(7).leads());
        assertServes();

        node.apply(removal("node2"));
        node.apply(removal("node3"));
        node.appliedIndex++;
        node.exchangeHello(from("node3").epoch(7).leads());
        assertServes();

        node.exchangeHello(from("configured").epoch(7).leads());
        assertFenced(FenceReason.SUPERSEDED, false);
    }

    @Test
    void shouldLiftASupersessionOnceANewerLogShowsThatTheWitnessWasRemoved() {
        node.appliedIndex = 10;
        node.exchangeHello(from("node3").epoch(7).leads());
        node.exchangeHello(from("node3").epoch(7).leads());
        node.exchangeHello(from("node2").members(9, "node1", "node2"));
        node.exchangeHello(from("node2").members(10, "node1", "node2"));
        assertFenced(FenceReason.SUPERSEDED, true);

        node.exchangeHello(from("node2").members(11, "node1", "node2"));
        node.exchangeHello(from("node3").epoch(7).leads());

        assertRestartsToServe();
    }

    /** Like any other node at a member's address, the witness now only suspends this node. */
    @Test
    void shouldStayStoppedIfANewerLogShowsAnotherMemberAtTheWitnessesAddress() {
        node.exchangeHello(from("node3").epoch(7).leads());

        node.exchangeHello(from("node2").members(11, "node1", "node2").memberAt("node3", "node5"));

        assertThat(node.exits).singleElement().isInstanceOf(FenceLiftedException.class);
        HelloFixture restarted = new HelloFixture().withRunningEngine();
        restarted.fence.restore(node.stored);
        restarted.exchangeHello(from("node2").members(11, "node1", "node2").memberAt("node3", "node5"));
        restarted.fence.dropFormerMembers();
        assertThat(restarted.gate.isClosed(NotServingReason.SUSPENDED)).isTrue();

        restarted.sendHello("node3").complete(from("node5").hello());
        assertThat(restarted.gate.rejection()).isEmpty();
    }

    @Test
    void shouldStaySuspendedIfItsOwnLogShowsAnotherMemberAtTheWitnessesAddress() throws IOException {
        node.exchangeHello(from("node3").epoch(7));
        node.log(removal("node3"));
        node.log(member("node5", "http://node3:8080", MemberIntent.VOTER));

        node.fence.dropFormerMembers();
        assertSuspended();

        node.sendHello("node3").complete(from("node5").hello());
        assertServes();
    }

    @Test
    void shouldNotDropAWitnessForAnOlderLogThanTheOneThatNamedIt() {
        node.exchangeHello(from("node2").members(20, "node1", "node2", "node3", "node4"));
        node.exchangeHello(from("node4").epoch(7));

        node.exchangeHello(from("node3").members(12, "node1", "node2", "node3"));

        assertSuspended();
    }

    @Test
    void shouldConfirmARemovalOnlyWithRecordsThatAQuorumHasConfirmed() {
        node.exchangeHello(from("node2").leads().applied(20).recorded("i1", null, true));
        node.exchangeHello(from("node2").leads().applied(20).recorded("i1", null, true));
        assertFenced(FenceReason.REMOVED, false);
        assertThat(node.gate.rejection().orElseThrow()).hasMessageContaining("not confirmed");

        node.exchangeHello(from("node3").applied(20).recorded("i1", null, true).confirmed());
        node.exchangeHello(from("node3").applied(30).recorded("i1", null, false));

        assertFenced(FenceReason.REMOVED, true);
        assertThat(node.gate.rejection().orElseThrow()).hasMessageNotContaining("not confirmed");
    }

    @Test
    void shouldLiftADeposedLeadersReportOnlyForANewerRecord() {
        node.exchangeHello(from("node2").leads().applied(20).recorded("predecessor", null, false));
        node.exchangeHello(from("node3").applied(19).recorded("i1", null, false));
        assertFenced(FenceReason.OTHER_INSTANCE, false);

        node.exchangeHello(from("node3").applied(21).recorded("i1", null, false));

        assertRestartsToServe();
    }

    @Test
    void shouldLiftARemovalOnlyForARecordThatIsNewerThanEveryReport() {
        for (long index : List.of(20L, 30L, 25L)) {
            node.exchangeHello(from("node2").leads().applied(index).recorded("i1", null, true));
        }
        node.exchangeHello(from("node3").applied(30).recorded("i1", null, false));
        assertFenced(FenceReason.REMOVED, false);

        node.exchangeHello(from("node3").applied(31).recorded("i1", null, false));

        assertRestartsToServe();
    }

    @Test
    void shouldAcceptAFollowersReportOnlyWithoutALeader() {
        HelloBuilder report = from("node3").applied(20).recorded("i1", null, true);
        node.appliedIndex = 20;
        node.leader = Optional.of(new PeerAddress("node2", 7000));
        node.exchangeHello(report);
        assertServes();

        node.leader = Optional.empty();
        node.exchangeHello(report);
        assertFenced(FenceReason.REMOVED, false);
    }

    @Test
    void shouldRecordAStaleDataDirectoryInAdditionToAConfirmedRemoval() {
        node.exchangeHello(from("node2").recorded("i1", null, true).confirmed());
        node.exchangeHello(from("node3").reached("i1", 5));

        assertThat(node.stored)
                .extracting(FenceEvidence::fence)
                .containsExactlyInAnyOrder(FenceReason.REMOVED, FenceReason.OLD_COPY);
    }

    @Test
    void shouldStopOnALocalFaultThatIsNeitherPersistedNorLiftedByPeers() {
        Map<NotServingReason, BiConsumer<NodeFencer, HealthProblem>> faults = Map.of(
                NotServingReason.DIVERGED, NodeFencer::onDivergence,
                NotServingReason.DELETED, NodeFencer::onDataDirDeleted);
        faults.forEach((reason, fault) -> {
            HelloFixture faulty = new HelloFixture().withRunningEngine();
            fault.accept(faulty.fence, new HealthProblem(reason.name(), "a local fault"));
            assertThat(faulty.engineStopped).as("%s", reason).isTrue();
            assertThat(faulty.stored).isEmpty();

            faulty.exchangeHello(from("node2").epoch(7).leads());
            faulty.exchangeHello(from("node2"));

            assertThat(faulty.gate.isClosed(reason)).as("%s", reason).isTrue();
            assertThat(faulty.exits).isEmpty();
        });
    }

    @Test
    void shouldIgnoreARemovalThatIsOlderThanItsOwnRecords() {
        node.appliedIndex = 21;

        node.exchangeHello(from("node2").leads().applied(20).recorded("predecessor", null, true));

        assertServes();
    }

    @Test
    void shouldCompareTheRecordedIndexWithTheWalAndNotWithTheEnginesStatus() throws IOException {
        node.log(MemberRecordCache.delete("unrelated"));
        node.exchangeHello(from("node2").reached("i1", 1));
        assertServes();

        node.exchangeHello(from("node2").reached("i1", 2));
        node.exchangeHello(from("node3").applied(99).recorded("i1", null, false).confirmed());
        assertFenced(FenceReason.OLD_COPY, true);
    }

    @Test
    void shouldRefuseToStartOnlyOnAConfirmedReplacement() throws StartRefusedException {
        HelloBuilder leader = from("node2").leads().recorded("i9", null, false);
        HelloFixture unconfirmed = new HelloFixture();
        unconfirmed.responsesByUrl.put("http://node2:8080", leader.hello());
        assertThat(mayStart(unconfirmed)).isFalse();

        HelloFixture confirmed = new HelloFixture();
        confirmed.responsesByUrl.put("http://node2:8080", leader.confirmed().hello());
        assertThatThrownBy(() -> mayStart(confirmed)).hasMessageContaining("raftkvctl replace node1");

        HelloFixture alone = new HelloFixture();
        alone.fence.restore(confirmed.stored);
        assertThatThrownBy(() -> mayStart(alone)).hasMessageContaining("according to node2");
    }

    @Test
    void shouldStartItsEngineWithoutARestartIfTheStartupHelloRefutesTheEvidence() throws StartRefusedException {
        HelloFixture starting = new HelloFixture();
        starting.fence.restore(
                List.of(new FenceEvidence(FenceReason.REMOVED, "node3", "http://node3:8080", 1, 5, false)));
        starting.responsesByUrl.put(
                "http://node2:8080",
                from("node2").applied(6).recorded("i1", null, false).hello());

        assertThat(mayStart(starting)).isTrue();
        assertThat(starting.gate.rejection()).isEmpty();
        assertThat(starting.exits).isEmpty();
    }

    /** A confirmation costs the peer a ReadIndex round, and each round of hellos can delay the startup. */
    @Test
    void shouldRequestAConfirmationAtStartupOnlyIfThereIsEvidence() throws StartRefusedException {
        HelloFixture healthy = new HelloFixture();
        healthy.responsesByUrl.put("http://node2:8080", from("node2").leads().hello());
        assertThat(mayStart(healthy)).isTrue();
        assertThat(healthy.requests).extracting(PeerHello::confirm).containsExactly((Boolean) null);

        HelloFixture superseded = new HelloFixture();
        superseded.responsesByUrl.put(
                "http://node2:8080", from("node2").epoch(7).leads().hello());
        assertThat(mayStart(superseded)).isFalse();
        assertThat(superseded.requests).extracting(PeerHello::confirm).containsExactly(null, true);
        assertThat(superseded.stored).extracting(FenceEvidence::confirmed).containsExactly(true);
    }

    @Test
    void shouldRefuseToStartBesideARunningMemberThatIsTooOld() {
        HelloFixture starting = new HelloFixture();
        starting.responsesByUrl.put("http://node2:8080", from("node2").tooOld().hello());

        assertThatThrownBy(() -> mayStart(starting))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContainingAll("node2", "upgrade to 1.6.0 first");
    }

    @Test
    void shouldStartBesideAnOldAgentOfAnotherClusterOrEpoch() throws StartRefusedException {
        for (var outsider :
                List.of(from("node2").ofCluster("other"), from("node2").epoch(0))) {
            HelloFixture starting = new HelloFixture();
            starting.responsesByUrl.put("http://node2:8080", outsider.tooOld().hello());

            assertThat(mayStart(starting)).isTrue();
        }
    }

    @Test
    void shouldStopAnEngineThatStartsAfterTheFence() {
        HelloFixture starting = new HelloFixture();
        starting.exchangeHello(from("node2").epoch(7).leads());

        assertThat(starting.withRunningEngine().engineStopped).isTrue();
    }

    private static boolean mayStart(HelloFixture starting) throws StartRefusedException {
        return new StartupFenceCheck(HelloFixture.SELF, StateHeader.EMPTY, starting.client())
                .mayParticipate(Set.of("http://node2:8080"), Duration.ZERO, starting.fence);
    }
}
