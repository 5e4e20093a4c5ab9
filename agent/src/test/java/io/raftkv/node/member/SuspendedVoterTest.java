package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.PlacementReason;
import io.raftkv.api.cluster.PlacementRecords;
import io.raftkv.api.cluster.TransferRequest;
import io.raftkv.node.cluster.NotLeaderException;
import io.raftkv.node.cluster.PlacementStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A suspended leader rejects all writes, so a suspended voter must neither gain nor keep leadership. */
final class SuspendedVoterTest {
    private final LeaderFixture cluster = new LeaderFixture();
    private final LeadershipTransferProcedure transfer = cluster.transferProcedure();

    @BeforeEach
    void suspendNode2() {
        cluster.transfersSucceed = true;
        cluster.suspended.add("node2");
        cluster.exchangeHellos();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void shouldMoveLeadershipToThePreferredZoneOnlyAfterTheSuspensionIsLifted() {
        cluster.setZone("node2", "b");
        cluster.apply(PlacementStore.put(PlacementRecords.LEADER_ZONE, new PlacementRecords.Zone("b", null)));
        cluster.pass(LeaderFixture.PERIOD);
        assertThat(cluster.transfers).isEmpty();
        assertThat(cluster.placement().next().reason()).isEqualTo(PlacementReason.NO_READY_VOTER);

        cluster.suspended.clear();
        cluster.pass(LeaderFixture.PERIOD);
        assertThat(cluster.transfers).containsExactly("node2");
    }

    @Test
    void shouldKeepLeadershipIfTheOnlySuccessorIsSuspended() {
        cluster.down.add("node3");

        transfer.transferToBestSuccessor();
        assertThat(transfer.transferToAny(any -> true)).isFalse();
        cluster.assertRejects(ErrorCode.CONFLICT, () -> transfer.transfer(new TransferRequest(null), () -> {}));
        cluster.assertRejects(ErrorCode.CONFLICT, () -> transfer.transfer(new TransferRequest("node2"), () -> {}));

        assertThat(cluster.transfers).isEmpty();
    }

    @Test
    void shouldYieldToAVoterThatServes() {
        transfer.yieldToServingVoter(cluster::exchangeHellos);

        assertThat(cluster.transfers).containsExactly("node3");
    }

    @Test
    void shouldNotYieldToAVoterThatWasSuspendedSinceItsLastHello() {
        cluster.suspended.add("node3");

        transfer.yieldToServingVoter(cluster::exchangeHellos);

        assertThat(cluster.transfers).isEmpty();
    }

    @Test
    void shouldNotYieldToAVoterThatDoesNotRespondToHellos() {
        cluster.silent.add("node3");
        cluster.pass(Duration.ofMinutes(1));

        transfer.yieldToServingVoter(cluster::exchangeHellos);

        assertThat(cluster.transfers).isEmpty();
    }

    @Test
    void shouldLetASuspendedVoterRemoveTheLeaderIfAllAreSuspended() {
        cluster.suspended.addAll(List.of("node2", "node3"));

        assertThatThrownBy(() -> cluster.remove("node1", null)).isInstanceOf(NotLeaderException.class);

        assertThat(cluster.transfers).hasSize(1);
    }
}
