package io.raftkv.node.member;

import static io.raftkv.node.member.LeaderFixture.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.Quorum;
import io.raftkv.api.SupportedFormats;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.PeerStorageStatus;
import io.raftkv.api.cluster.PlacementAction;
import io.raftkv.api.cluster.PlacementReason;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.PlacementStep;
import io.raftkv.api.cluster.PromoteRequest;
import io.raftkv.api.cluster.SwapCause;
import io.raftkv.api.cluster.VoterSwap;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.PlacementStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the leader swaps voters with spares, which are nonvoters that it may promote, and moves leadership to the
 * preferred zone. Node1 leads, node2 and node3 vote, and node4 is the spare. {@code pass} advances the clock and runs
 * the leader's tasks, which act once a condition has lasted for {@code PERIOD}. The tolerance is the number of further
 * voters that may fail, and the spread is the distribution of voters over zones.
 */
final class PlacementTaskTest {
    private static final Duration ALMOST_PERIOD = PERIOD.minusSeconds(1);
    private static final Duration FIRST_CONTACT = Duration.ofSeconds(3);

    private static final SupportedFormats RELEASE_1_5 = new SupportedFormats(Map.of("placement", 2), Map.of());

    private final LeaderFixture cluster = new LeaderFixture();

    @AfterEach
    void close() {
        cluster.close();
    }

    /** A swap commits nine changes. The ninth marks it as finished. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9})
    void shouldFinishWithoutLoweringTheToleranceIfTheLeaderFailsAfterAnyChange(int change) {
        List<Integer> tolerances = new ArrayList<>();
        cluster.afterChange = () -> {
            tolerances.add(new Quorum(cluster.voters.size())
                    .spare(cluster.voters.stream()
                            .filter(id -> !cluster.down.contains(id))
                            .count()));
            if (tolerances.size() == change) {
                cluster.depose();
            }
        };
        cluster.down.add("node3");
        cluster.pass(PERIOD);
        assertThat(tolerances).hasSize(change);
        assertThat(cluster.task().nodes().nodes())
                .extracting(NodeView::id)
                .containsExactly("node1", "node2", "node3", "node4");

        cluster.leaseActive = true;
        cluster.electLeader();
        cluster.pass(FIRST_CONTACT);

        assertSwapped("node3", "node4");
        assertThat(tolerances).isSorted().startsWith(0).endsWith(1);
        assertThat(cluster.reported).hasSize(1);
        assertThat(cluster.store.directory().contents().tombstones()).isEmpty();
    }

    @Test
    void shouldRestartTheWaitingPeriodWhenTheVoterRespondsOrTheLeaderChanges() {
        cluster.down.add("node3");
        cluster.pass(ALMOST_PERIOD);
        assertThat(cluster.placement().waiting().remainingMs()).isEqualTo(1000);
        cluster.down.clear();
        cluster.pass(Duration.ZERO);
        assertThat(cluster.placement().waiting()).isNull();
        cluster.down.add("node3");
        cluster.pass(ALMOST_PERIOD);
        cluster.electLeader();
        cluster.pass(ALMOST_PERIOD);

        assertThat(cluster.placement().swap()).isNull();
    }

    @Test
    void shouldSwapAlthoughTheAgentOfANewMemberHasNeverStarted() {
        cluster.addUnstartedMember("node5");
        cluster.down.add("node3");

        cluster.pass(PERIOD);
        cluster.pass(FIRST_CONTACT);

        assertThat(cluster.placement().spares()).containsExactly("node3");
    }

    @Test
    void shouldReportEachReasonToWait() {
        cluster.down.addAll(List.of("node3", "node4"));
        cluster.leaseActive = true;
        recordOperation(1, "begun");

        assertWaitsFor(PlacementReason.NO_READY_SPARE);
        cluster.down.remove("node4");
        assertWaitsFor(PlacementReason.LEASE);
        cluster.leaseActive = false;
        assertWaitsFor(PlacementReason.OPERATION);
        recordOperation(1, "ended");
        cluster.pass(Duration.ZERO);

        assertSwapped("node3", "node4");
    }

    @Test
    void shouldIgnoreAnUnfinishedOperationOfAnotherEpoch() {
        recordOperation(7, "begun");
        cluster.down.add("node3");
        cluster.pass(PERIOD);

        assertSwapped("node3", "node4");
    }

    @Test
    void shouldNeverPromoteAnOrdinaryNonvoter() {
        cluster.apply(PlacementStore.delete(PlacementRecords.SPARE + "node4"));
        cluster.setZone("node4", "c");
        cluster.down.add("node3");
        cluster.pass(PERIOD);

        assertThat(cluster.voters).containsExactly("node1", "node2", "node3");
        assertThat(cluster.placement().waiting()).isNull();
    }

    @Test
    void shouldCancelASwapIfTheVoterReturnsBeforeItLosesItsVote() {
        cluster.down.add("node3");
        cluster.afterChange = cluster.down::clear;
        cluster.pass(PERIOD);

        assertThat(cluster.voters).containsExactly("node1", "node2", "node3");
        assertThat(cluster.placement().spares()).containsExactly("node4");
        assertThat(cluster.placement().swap()).isNull();
    }

    @Test
    void shouldGiveTheVoteBackIfTheSpareFailsBeforeItsPromotion() {
        AtomicInteger changes = new AtomicInteger();
        cluster.afterChange = () -> {
            if (changes.incrementAndGet() == 2) {
                cluster.down.add("node4");
            }
        };
        cluster.down.add("node3");
        cluster.pass(PERIOD);
        assertThat(cluster.voters).containsExactly("node1", "node2");

        cluster.down.remove("node3");
        cluster.pass(PERIOD);

        assertSwapped("node4", "node3");
    }

    @Test
    void shouldChooseTheSpareThatKeepsTheVotersSpread() {
        cluster.addSpare("node5");
        cluster.addSpare("node6");
        Map.of("node1", "a", "node2", "b", "node3", "c", "node5", "a", "node6", "c")
                .forEach(cluster::setZone);
        cluster.down.add("node3");
        cluster.pass(PERIOD);

        assertThat(cluster.voters).containsExactly("node1", "node2", "node6");
        assertThat(cluster.reported).extracting(VoterSwap::spare).containsExactly("node6");
    }

    @Test
    void shouldKeepTheNumberOfSparesIfASpareBootstrapsANewEpoch() {
        Map.of("node2", "b", "node4", "b").forEach(cluster::setZone);

        cluster.store.forNewEpoch("node4").forEach(cluster::apply);

        assertThat(List.of("node1", "node2", "node3", "node4"))
                .filteredOn(id -> cluster.store
                                .withRole(new JoinRequest(id, "", null, true, null, null, null, null, null))
                                .nonvoter()
                        != null)
                .containsExactly("node2");
    }

    @Test
    void shouldReturnLeadershipOnlyToAStableVoterWhileNoOperatorIsActive() {
        Map.of("node1", "a", "node2", "b", "node4", "b").forEach(cluster::setZone);
        preferZone("b");
        cluster.task().beforeManualTransfer();
        cluster.electLeader();
        cluster.pass(PERIOD);
        cluster.electLeader();
        cluster.leaseActive = true;
        cluster.pass(PERIOD);
        cluster.leaseActive = false;
        cluster.pass(ALMOST_PERIOD);
        cluster.down.add("node2");
        cluster.pass(Duration.ZERO);
        cluster.down.clear();
        cluster.pass(ALMOST_PERIOD);
        assertThat(cluster.transfers).isEmpty();

        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.transfers).containsExactly("node2");
    }

    /** The swap of a working voter commits seven changes. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void shouldRestoreTheSpreadWithoutLoweringTheToleranceIfTheLeaderFailsAfterAnyChange(int change) {
        putTwoVotersInZoneC();
        List<Integer> voterCounts = new ArrayList<>();
        cluster.afterChange = () -> {
            voterCounts.add(cluster.voters.size());
            if (voterCounts.size() == change) {
                cluster.depose();
            }
        };
        cluster.pass(PERIOD);
        assertThat(voterCounts).hasSize(change);
        assertThat(cluster.task().nodes().nodes()).hasSize(4);

        cluster.leaseActive = true;
        cluster.electLeader();
        cluster.pass(Duration.ZERO);

        assertThat(cluster.voters).containsExactly("node1", "node3", "node4");
        assertThat(cluster.placement().spares()).containsExactly("node2");
        assertThat(voterCounts).allMatch(count -> count >= 3);
        assertThat(cluster.reported).extracting(VoterSwap::cause).containsExactly(SwapCause.SPREAD);
    }

    @Test
    void shouldTakeTheVoteBackIfTheSpareFailsWhileBothVote() {
        putTwoVotersInZoneC();
        cluster.afterChange = () -> {
            if (cluster.voters.contains("node4")) {
                cluster.down.add("node4");
            }
        };
        cluster.pass(PERIOD);
        cluster.pass(FIRST_CONTACT);

        assertThat(cluster.voters).containsExactly("node1", "node2", "node3");
        assertThat(cluster.nonvoters).containsExactly("node4");
        assertThat(cluster.placement().swap()).isNull();
    }

    @Test
    void shouldNotPromoteTheSpareIfAnotherVoterFailsAfterTheSwapHasBegun() {
        putTwoVotersInZoneC();
        List<Set<String>> layouts = new ArrayList<>();
        cluster.afterChange = () -> {
            cluster.down.add("node3");
            layouts.add(Set.copyOf(cluster.voters));
        };
        cluster.pass(PERIOD);
        cluster.pass(FIRST_CONTACT);

        assertThat(layouts).containsOnly(Set.of("node1", "node2", "node3"));
        assertThat(cluster.placement().next().action()).isEqualTo(PlacementAction.REPLACE_VOTER);
    }

    @Test
    void shouldBeginNoSwapThatAMemberCouldNotFinish() {
        cluster.setMember("node3", MemberIntent.VOTER, RELEASE_1_5);
        cluster.pass(FIRST_CONTACT);

        assertThatThrownBy(() -> cluster.task().swapNow(new PromoteRequest("node4", "node2")))
                .hasMessageContainingAll("node3", "upgrade to 1.6.0 first");
        assertThat(cluster.placement().swap()).isNull();
    }

    @Test
    void shouldGiveNoVoteToASpareThatDoesNotRespondToHellos() {
        cluster.silent.add("node4");
        cluster.down.add("node3");

        assertWaitsFor(PlacementReason.NO_READY_SPARE);
        assertThatThrownBy(() -> cluster.task().swapNow(new PromoteRequest("node4", "node3")))
                .hasMessageContaining("node4 must be up");
    }

    @Test
    void shouldDoubleTheWaitWithEachFailureUpToTheCapAcrossElections() {
        putTwoVotersInZoneC();
        List<Long> periods = new ArrayList<>();
        for (int failure = 0; failure < 7; failure++) {
            cluster.down.add("node4");
            cluster.pass(FIRST_CONTACT);
            cluster.electLeader();
            cluster.pass(FIRST_CONTACT);
            cluster.down.clear();
            cluster.pass(Duration.ZERO);
            periods.add(cluster.placement().next().remainingMs() / PERIOD.toMillis());
        }
        assertThat(periods).containsExactly(1L, 2L, 4L, 8L, 16L, 16L, 16L);

        cluster.pass(PERIOD.multipliedBy(32));

        assertThat(cluster.voters).contains("node4");
        assertThat(cluster.store.failures()).isEmpty();
    }

    @Test
    void shouldKeepLeadershipWhileASwapIsCountingDown() {
        Map.of("node1", "a", "node2", "b").forEach(cluster::setZone);
        preferZone("b");
        cluster.pass(ALMOST_PERIOD);
        cluster.down.add("node3");
        cluster.pass(ALMOST_PERIOD);
        assertThat(cluster.transfers).isEmpty();

        cluster.pass(Duration.ofSeconds(1));

        assertSwapped("node3", "node4");
        assertThat(cluster.transfers).containsExactly("node2");
    }

    @Test
    void shouldRecordThatTheFormerVoterHasReturned() {
        cluster.down.add("node3");
        cluster.pass(PERIOD);
        assertThat(cluster.placement().swap().returned()).isFalse();

        cluster.down.clear();
        cluster.pass(Duration.ZERO);
        cluster.down.add("node3");
        cluster.pass(Duration.ZERO);

        assertThat(cluster.placement().swap().returned()).isTrue();
    }

    /** A voter counts as caught up if it lags by at most 100 entries. */
    @ParameterizedTest
    @CsvSource({"100, node2", "101, node3"})
    void shouldReturnLeadershipToAVoterThatHasCaughtUp(long lagOfNode2, String successor) {
        Map.of("node1", "a", "node2", "b", "node3", "b").forEach(cluster::setZone);
        preferZone("b");
        cluster.lag.put("node2", lagOfNode2);
        cluster.transfersSucceed = true;

        cluster.pass(PERIOD);

        assertThat(cluster.leader).isEqualTo(successor);
        assertThat(cluster.returnedTo).containsExactly(successor);
        assertThat(cluster.placement().next()).isNull();
    }

    @Test
    void shouldReportWhyTheLeaderStaysOutsideThePreferredZone() {
        preferZone("b");
        assertNext(PlacementAction.MOVE_LEADER, PlacementReason.NO_READY_VOTER);

        cluster.setZone("node2", "b");
        cluster.lag.put("node2", 101L);
        assertNext(PlacementAction.MOVE_LEADER, PlacementReason.NO_READY_VOTER, "node2");

        cluster.lag.clear();
        cluster.brokenLinks.put("node2", List.of("node3"));
        assertNext(PlacementAction.MOVE_LEADER, PlacementReason.BROKEN_LINK, "node3");

        cluster.task().beforeManualTransfer();
        cluster.electLeader();
        assertNext(PlacementAction.MOVE_LEADER, PlacementReason.MANUAL_TRANSFER);

        cluster.leader = "node3";
        assertThat(cluster.placement().next()).as("only the leader knows").isNull();
    }

    @Test
    void shouldReportABlockedSwapRatherThanABlockedTransfer() {
        putTwoVotersInZoneC();
        preferZone("b");
        cluster.down.add("node4");
        assertNext(PlacementAction.RESTORE_SPREAD, PlacementReason.NO_READY_SPARE, "node4");

        cluster.down.clear();
        cluster.brokenLinks.put("node4", List.of("node2", "node3"));
        assertNext(PlacementAction.RESTORE_SPREAD, PlacementReason.BROKEN_LINK, "node2", "node3");
    }

    @Test
    void shouldRestoreTheSpreadWithTheVoteOfAPoorlyConnectedFollower() {
        List.of("node5", "node6").forEach(cluster::addVotingMember);
        Map.of("node1", "a", "node2", "a", "node3", "a", "node4", "c", "node5", "b", "node6", "b")
                .forEach(cluster::setZone);
        cluster.brokenLinks.put("node3", List.of("node5"));

        cluster.pass(PERIOD);

        assertThat(cluster.nonvoters).containsExactly("node3");
    }

    @Test
    void shouldRestoreTheSpreadWithoutAnElection() {
        Map.of("node1", "a", "node2", "a", "node3", "b", "node4", "c").forEach(cluster::setZone);

        cluster.pass(PERIOD);

        assertThat(cluster.nonvoters).containsExactly("node2");
        assertThat(cluster.transfers).isEmpty();
    }

    @Test
    void shouldCountMissingHellosAsAFailureButNotABriefLossOfContact() {
        cluster.setZone("node1", "a");
        cluster.down.add("node2");
        cluster.pass(FIRST_CONTACT.minusMillis(1));
        cluster.down.clear();
        cluster.silent.add("node3");
        cluster.pass(PERIOD);
        cluster.pass(FIRST_CONTACT);

        assertThat(cluster.store.failures()).containsOnlyKeys("node3");
    }

    @ParameterizedTest
    @CsvSource({"node9, node2, NODE_NOT_FOUND", "node4, node4, CONFLICT", "node3, node2, CONFLICT"})
    void shouldRejectARequestedSwapUnlessItNamesASpareAndAVoter(String spare, String voter, ErrorCode code) {
        cluster.assertRejects(code, () -> requestSwap(spare, voter));
    }

    @Test
    void shouldRunOnlyOneRequestedSwapAtATime() {
        requestSwap("node4", "node3");
        cluster.assertRejects(ErrorCode.CONFLICT, () -> requestSwap("node4", "node2"));

        cluster.pass(Duration.ZERO);

        assertSwapped("node3", "node4");
    }

    /** The successor is a ready voter, preferably with working links, and then preferably in the preferred zone. */
    @ParameterizedTest
    @CsvSource({"node3, 0, false, node3", "node3, 101, false, node2", "node3, 0, true, node4", "node1, 0, false, node2"
    })
    void shouldTransferLeadershipBeforeGivingUpItsOwnVote(
            String preferred, long lagOfNode3, boolean linkIsBroken, String successor) {
        cluster.setZone(preferred, "b");
        preferZone("b");
        cluster.lag.put("node3", lagOfNode3);
        cluster.brokenLinks.put("node3", linkIsBroken ? List.of("node2") : List.of());
        cluster.transfersSucceed = true;

        requestSwap("node4", "node1");
        cluster.pass(Duration.ZERO);

        assertThat(cluster.leader).isEqualTo(successor);
        assertThat(cluster.voters).containsExactly("node1", "node2", "node3", "node4");
        assertThat(cluster.returnedTo).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"node3", "node4"})
    void shouldCancelASwapIfEitherMemberIsBeingRemoved(String leaving) {
        requestSwap("node4", "node3");
        cluster.setMember(leaving, MemberIntent.LEAVING, AgentFormats.READABLE);

        cluster.task().run();

        assertCanceled(PlacementReason.MEMBERSHIP_CHANGE);
    }

    @Test
    void shouldCancelASwapWhoseSpareRunsLowOnDiskSpaceBeforeItVotes() {
        requestSwap("node4", "node3");
        cluster.storage.put("node4", new PeerStorageStatus(99, 100, false, false, false, null, false));

        cluster.pass(Duration.ZERO);
        assertThat(cluster.voters).doesNotContain("node4");
        cluster.pass(FIRST_CONTACT);

        assertCanceled(PlacementReason.NO_READY_SPARE);
    }

    @Test
    void shouldDecideNothingAfterLosingLeadership() {
        cluster.down.add("node3");
        cluster.depose();

        cluster.pass(PERIOD);

        assertThat(cluster.placement().next()).isNull();
    }

    @Test
    void shouldNotTakeOutAVoterIfTheOthersHaveNoQuorum() {
        requestSwap("node4", "node3");
        cluster.down.addAll(List.of("node2", "node3"));

        cluster.pass(FIRST_CONTACT);

        assertThat(cluster.voters).containsExactly("node1", "node2", "node3");
    }

    @Test
    void shouldNotAdvanceASwapWhileTheEngineRejectsItsSteps() {
        requestSwap("node4", "node3");
        for (int step = 0; step < 2; step++) {
            cluster.configurationIsBusy = true;
            cluster.assertRejects(ErrorCode.OUTCOME_UNKNOWN, cluster.task());
            cluster.configurationIsBusy = false;
            cluster.task().run();
        }

        cluster.pass(Duration.ZERO);

        assertSwapped("node3", "node4");
    }

    private void requestSwap(String spare, String voter) {
        cluster.exchangeHellos();
        cluster.task().swapNow(new PromoteRequest(spare, voter));
    }

    private void preferZone(String zone) {
        cluster.apply(PlacementStore.put(PlacementRecords.LEADER_ZONE, new PlacementRecords.Zone(zone, null)));
    }

    private void assertNext(PlacementAction action, PlacementReason reason, String... members) {
        cluster.pass(PERIOD);
        assertThat(cluster.placement().next())
                .extracting(PlacementStep::action, PlacementStep::reason, PlacementStep::members)
                .containsExactly(action, reason, List.of(members));
    }

    private void assertCanceled(PlacementReason reason) {
        assertThat(cluster.canceled).extracting(PlacementStep::reason).containsExactly(reason);
        assertThat(cluster.voters).containsExactly("node1", "node2", "node3");
        assertThat(cluster.placement().swap()).isNull();
    }

    private void putTwoVotersInZoneC() {
        Map.of("node1", "a", "node2", "c", "node3", "c", "node4", "b").forEach(cluster::setZone);
    }

    /** Stores the journal of a {@code raftkvctl} operation, which is unfinished unless its last record is "ended". */
    private void recordOperation(long epoch, String lastRecord) {
        cluster.apply(PlacementStore.put(
                "operation/9f2c",
                Map.of(
                        "cluster",
                        HelloFixture.SELF.clusterId() + "/" + epoch,
                        "journal",
                        List.of(Map.of("type", lastRecord)))));
    }

    private void assertWaitsFor(PlacementReason reason) {
        cluster.pass(PERIOD);
        assertThat(cluster.placement().waiting().reason()).isEqualTo(reason);
        assertThat(cluster.placement().swap()).isNull();
    }

    private void assertSwapped(String voter, String spare) {
        assertThat(cluster.voters).containsExactly("node1", "node2", spare);
        assertThat(cluster.nonvoters).containsExactly(voter);
        assertThat(cluster.placement().spares()).containsExactly(voter);
        assertThat(cluster.placement().swap().finishedMs()).isNotNull();
    }
}
