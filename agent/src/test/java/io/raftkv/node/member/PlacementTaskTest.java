package io.raftkv.node.member;

import static io.raftkv.node.member.PlacementFixture.PERIOD;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.Quorum;
import io.raftkv.api.SupportedFormats;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.SwapWait.Reason;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.PlacementStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlacementTaskTest {
    private static final Duration ALMOST = PERIOD.minusSeconds(1);

    private final PlacementFixture cluster = new PlacementFixture();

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
        cluster.pass(Duration.ZERO);

        assertSwapped("node3", "node4");
        assertThat(tolerances).isSorted().startsWith(0).endsWith(1);
        assertThat(cluster.reported).hasSize(1);
        assertThat(cluster.store.directory().contents().tombstones()).isEmpty();
    }

    @Test
    void shouldRestartTheWaitingPeriodWhenTheVoterRespondsOrTheLeaderChanges() {
        cluster.down.add("node3");
        cluster.pass(ALMOST);
        assertThat(cluster.placement().waiting().remainingMs()).isEqualTo(1000);
        cluster.down.clear();
        cluster.pass(Duration.ZERO);
        assertThat(cluster.placement().waiting()).isNull();
        cluster.down.add("node3");
        cluster.pass(ALMOST);
        cluster.electLeader();
        cluster.pass(ALMOST);

        assertThat(cluster.placement().swap()).isNull();
    }

    @Test
    void shouldReportEachReasonToWait() {
        cluster.down.addAll(List.of("node3", "node4"));
        cluster.setMember("node2", MemberIntent.VOTER, SupportedFormats.NOT_ANNOUNCED);
        cluster.leaseActive = true;
        recordOperation(1, "begun");

        assertWaitsFor(Reason.OLD_VERSION);
        cluster.setMember("node2", MemberIntent.VOTER, AgentFormats.READABLE);
        assertWaitsFor(Reason.NO_READY_SPARE);
        cluster.down.remove("node4");
        assertWaitsFor(Reason.LEASE);
        cluster.leaseActive = false;
        assertWaitsFor(Reason.OPERATION);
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
    void shouldCancelIfTheVoterReturnsBeforeItIsTakenOut() {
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
        cluster.apply(PlacementStore.put(PlacementRecords.LEADER_ZONE, new PlacementRecords.Zone("b", null)));
        cluster.task().beforeManualTransfer();
        cluster.electLeader();
        cluster.pass(PERIOD);
        cluster.electLeader();
        cluster.leaseActive = true;
        cluster.pass(PERIOD);
        cluster.leaseActive = false;
        cluster.pass(ALMOST);
        cluster.down.add("node2");
        cluster.pass(Duration.ZERO);
        cluster.down.clear();
        cluster.pass(ALMOST);
        assertThat(cluster.transfers).isEmpty();

        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.transfers).containsExactly("node2");
    }

    private void recordOperation(long epoch, String lastRecord) {
        cluster.apply(PlacementStore.put(
                "operation/9f2c",
                Map.of(
                        "cluster",
                        HelloFixture.SELF.clusterId() + "/" + epoch,
                        "journal",
                        List.of(Map.of("type", lastRecord)))));
    }

    private void assertWaitsFor(Reason reason) {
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
