package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.RemoveResponse;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a removal never costs the cluster its quorum, and that any leader can finish it. Node1 leads, node2 and
 * node3 vote, and node4 is a nonvoter. The second argument of {@code remove} is the cluster ID with which an operator
 * accepts the loss of quorum.
 */
final class MemberRemovalTest {
    private static final String CLUSTER_ID = HelloFixture.SELF.clusterId().toString();

    private final LeaderFixture cluster = new LeaderFixture();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void shouldKeepQuorumWhicheverFollowersAreDownOrStalled(int size) {
        for (int failed = 0; failed < 1 << (size - 1); failed++) {
            for (int target = 2; target <= size; target++) {
                checkRemoval(size, failed, "node" + target, leader -> leader.down);
                checkRemoval(size, failed, "node" + target, leader -> leader.stalled);
            }
        }
    }

    /** @param failed one bit for each follower */
    private static void checkRemoval(int size, int failed, String target, Function<LeaderFixture, Set<String>> fault) {
        try (LeaderFixture leader = new LeaderFixture()) {
            leader.voters.retainAll(Set.of("node1"));
            leader.nonvoters.clear();
            Set<String> unavailable = fault.apply(leader);
            for (int node = 2; node <= size; node++) {
                leader.voters.add("node" + node);
                leader.setMember("node" + node, MemberIntent.VOTER, AgentFormats.READABLE);
                if ((failed >> (node - 2) & 1) == 1) {
                    unavailable.add("node" + node);
                }
            }
            String scenario = "removing " + target + " from " + leader.voters + " without " + unavailable;
            Set<String> others = new HashSet<>(leader.voters);
            others.remove(target);

            ApiException refusal = catchThrowableOfType(ApiException.class, () -> leader.remove(target, null));

            if (canCommit(others, unavailable)) {
                assertThat(leader.voters).as(scenario).isEqualTo(others);
            } else {
                assertThat(refusal).as(scenario).extracting(ApiException::code).isEqualTo(ErrorCode.QUORUM_AT_RISK);
                assertThat(leader.changeCount).as(scenario).isZero();
            }
        }
    }

    private static boolean canCommit(Set<String> voters, Set<String> unavailable) {
        long missing = voters.stream().filter(unavailable::contains).count();
        return voters.size() - missing > missing;
    }

    @Test
    void shouldRemoveANonvoterWhileAVoterIsDown() {
        cluster.down.add("node2");

        RemoveResponse response = cluster.remove("node4:7000", null);

        assertThat(response).isEqualTo(new RemoveResponse("node4", 3, 0, null));
        assertThat(cluster.nonvoters).isEmpty();
    }

    @Test
    void shouldGiveUpQuorumOnlyIfTheOperatorNamesThisCluster() {
        cluster.down.add("node2");

        cluster.assertRejects(
                ErrorCode.CONFLICT,
                () -> cluster.remove("node3", UUID.randomUUID().toString()));
        cluster.assertRejects(ErrorCode.CONFLICT, () -> cluster.remove("node4", "another cluster"));
        cluster.remove("node3", CLUSTER_ID);

        assertThat(cluster.voters).containsExactly("node1", "node2");
    }

    @Test
    void shouldNeverRemoveTheLastVoter() {
        cluster.voters.retainAll(Set.of("node1"));

        cluster.assertRejects(ErrorCode.QUORUM_AT_RISK, () -> cluster.remove("node1", CLUSTER_ID));
    }

    @Test
    void shouldKeepALeaderThatCannotTransferLeadership() {
        cluster.assertRejects(ErrorCode.CONFLICT, () -> cluster.remove("node1", null));

        assertThat(cluster.transfers).hasSize(1);
    }

    @Test
    void shouldHaveItsOwnRemovalForwardedToItsSuccessor() {
        cluster.transfersSucceed = true;

        cluster.assertRejects(ErrorCode.NO_LEADER, () -> cluster.remove("node1", null));

        assertThat(cluster.leader).isIn("node2", "node3");
    }

    @Test
    void shouldNotCancelItsOwnRemovalWhenItUpdatesItsRecord() {
        cluster.setMember("node1", MemberIntent.LEAVING, AgentFormats.READABLE);

        assertThatThrownBy(cluster.reconciler()::reconcile).isInstanceOf(ApiException.class);

        assertThat(cluster.member("node1"))
                .isEqualTo(new MemberRecord(HelloFixture.SELF.description(), MemberIntent.LEAVING));
    }

    @Test
    void shouldKeepAMembersRecordUntilItHasLeftTheConfiguration() {
        cluster.configurationIsBusy = true;

        assertThatThrownBy(() -> cluster.remove("node3", null)).isInstanceOf(ApiException.class);

        assertThat(cluster.records().members()).containsKey("node3");
    }

    @Test
    void shouldLeaveItsOwnInterruptedRemovalToASuccessor() {
        cluster.setMember("node1", MemberIntent.LEAVING, AgentFormats.READABLE);

        cluster.pass(Duration.ZERO);

        assertThat(cluster.voters).contains("node1");
        assertThat(cluster.transfers).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldFinishARemovalThatWasInterruptedAtAnyStep(int steps) {
        cluster.deposeAfter(steps);
        assertThatThrownBy(() -> cluster.remove("node3", null)).isInstanceOf(ApiException.class);
        assertThat(cluster.records().tombstones())
                .as("the tombstone comes first")
                .containsKey("node3");

        cluster.electLeader();
        cluster.pass(Duration.ZERO);

        assertThat(cluster.voters).doesNotContain("node3");
        assertThat(cluster.records().members()).doesNotContainKey("node3");
    }

    @Test
    void shouldCheckQuorumAgainWhenAnInterruptedRemovalIsRepeated() {
        cluster.setMember("node3", MemberIntent.LEAVING, AgentFormats.READABLE);
        cluster.down.add("node2");

        cluster.assertRejects(ErrorCode.QUORUM_AT_RISK, () -> cluster.remove("node3", null));
    }

    @Test
    void shouldAcceptARepeatedRemovalWithoutChanges() {
        RemoveResponse first = cluster.remove("node3", null);
        int changes = cluster.changeCount;

        assertThat(cluster.remove("node3", null)).isEqualTo(first);
        assertThat(cluster.changeCount).isEqualTo(changes);
    }

    @Test
    void shouldRejectAnUnknownMemberAndARequestToAFollower() {
        cluster.assertRejects(ErrorCode.NODE_NOT_FOUND, () -> cluster.remove("node9", null));
        cluster.assertRejects(ErrorCode.BAD_REQUEST, () -> cluster.remove(" ", null));
        cluster.leader = null;
        cluster.assertRejects(ErrorCode.NO_LEADER, () -> cluster.remove("node4", null));
    }
}
