package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a node joins under one identity, and votes only once it has the log on disk. */
final class MemberAdditionTest {
    private static final String URL = "http://node5:8080";
    private static final long DOCUMENTED_LAG_MAX = 100;

    private final LeaderFixture cluster = new LeaderFixture();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldGiveANewMemberItsVoteOnlyAfterItHasCaughtUp() {
        cluster.lag.put("node5", DOCUMENTED_LAG_MAX + 1);

        JoinResponse response = cluster.join(fromAgent("node5", "node5:7000", "disk", 1), true);

        assertThat(response.suffrage()).isEqualTo("Nonvoter");
        assertThat(response.alreadyMember()).isFalse();
        assertThat(cluster.nonvoters).contains("node5");
        cluster.pass(Duration.ZERO);
        assertThat(cluster.voters).doesNotContain("node5");

        cluster.lag.put("node5", DOCUMENTED_LAG_MAX);
        cluster.pass(Duration.ZERO);

        assertThat(cluster.voters).contains("node5");
        assertThat(cluster.member("node5").intent()).isEqualTo(MemberIntent.VOTER);
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "4, false", "5, false", "1, true"})
    void shouldFinishAJoinThatWasInterruptedAtAnyStep(int steps, boolean nonvoter) {
        JoinRequest request = fromAgent("node5", "node5:7000", "disk", 1);
        cluster.deposeAfter(steps);
        Throwable failure = catchThrowable(() -> cluster.join(nonvoter ? request.asNonvoter() : request, true));
        assertThat(failure == null).as("the request itself takes two steps").isEqualTo(steps >= 2);
        cluster.pass(Duration.ZERO);

        cluster.electLeader();
        cluster.pass(Duration.ZERO);

        assertThat(nonvoter ? cluster.nonvoters : cluster.voters).contains("node5");
        assertThat(nonvoter ? cluster.voters : cluster.nonvoters).doesNotContain("node5");
        assertThat(cluster.member("node5").intent()).isEqualTo(nonvoter ? MemberIntent.NONVOTER : MemberIntent.VOTER);
    }

    @Test
    void shouldChangeNothingWhenAMemberJoinsAgain() {
        cluster.join(fromAgent("node5", "node5:7000", "disk", 7), true);
        cluster.pass(Duration.ZERO);
        int changes = cluster.changeCount;

        JoinResponse delayed = cluster.join(fromAgent("node5", "node5:7000", "disk", 6), true);
        cluster.join(fromOperator("node5", null), false);

        assertThat(delayed.alreadyMember()).isTrue();
        assertThat(delayed.suffrage()).isEqualTo("Voter");
        assertThat(cluster.changeCount).isEqualTo(changes);
    }

    @Test
    void shouldRecordTheIdentityOfANodeThatAnOperatorHasAnnounced() {
        cluster.join(fromOperator("node5", URL), false);

        cluster.join(fromAgent("node5", "node5:7000", "disk", 7), true);

        assertThat(cluster.member("node5").node())
                .isEqualTo(new NodeDescription("node5", "node5:7000", URL, "disk", 7, "test", AgentFormats.READABLE));
    }

    /** Members send the cluster token to every recorded URL. */
    @Test
    void shouldNotTrustAUrlFromAnOperator() {
        cluster.join(fromOperator("node5", URL), false);
        assertThat(cluster.member("node5").http()).isNull();
        assertThat(cluster.member("node5").displayUrl()).isEqualTo(URL);

        cluster.join(fromAgent("node5", "node5:7000", "disk", 1), true);
        cluster.join(fromOperator("node5", "http://elsewhere:8080"), false);

        assertThat(cluster.member("node5").http()).isEqualTo(URL);
    }

    @Test
    void shouldRejectANodeThatConflictsWithAMember() {
        cluster.setMember("node4", MemberIntent.LEAVING, AgentFormats.READABLE);

        assertConflict(fromAgent("node2", "node2:7000", "an emptied disk", 1));
        assertConflict(fromAgent("node2", "moved:7000", "node2", 1));
        assertConflict(fromAgent("node5", "node2:7000", "disk", 1));
        assertConflict(fromOperator("node4", null));
    }

    @Test
    void shouldRejectANodeWithTheDataOfAnotherCluster() {
        assertConflict(new JoinRequest("node5", "node5:7000", URL, true, "disk", "1", "test", null, "other"));
    }

    @Test
    void shouldRejectANodeThatCannotReadTheClusterFormats() {
        cluster.writtenFormats = Map.of("command", Integer.MAX_VALUE);

        assertConflict(fromAgent("node5", "node5:7000", "disk", 1));
    }

    @Test
    void shouldLetOnlyAnOperatorBringBackARemovedMember() {
        cluster.remove("node3", null);
        assertConflict(fromAgent("node3", "node3:7000", "node3", 2));

        cluster.join(fromOperator("node3", null), false);

        assertThat(cluster.nonvoters).contains("node3");
        assertThat(cluster.records().tombstones()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {DOCUMENTED_LAG_MAX + 1, LeaderFixture.LAST_INDEX})
    void shouldPromoteAMemberOnlyAfterItHasSyncedTheLog(long lag) {
        cluster.lag.put("node4", lag);
        cluster.assertRejects(ErrorCode.CONFLICT, () -> cluster.promote("node4"));

        cluster.lag.put("node4", DOCUMENTED_LAG_MAX);
        PromoteResponse response = cluster.promote("node4");

        assertThat(response).isEqualTo(new PromoteResponse("node4", "Voter", "up"));
        assertThat(cluster.voters).contains("node4");
        int changes = cluster.changeCount;
        assertThat(cluster.promote("node4")).isEqualTo(response);
        assertThat(cluster.changeCount).isEqualTo(changes);
    }

    @Test
    void shouldNotPromoteALeavingOrUnknownMember() {
        cluster.setMember("node4", MemberIntent.LEAVING, AgentFormats.READABLE);

        cluster.assertRejects(ErrorCode.CONFLICT, () -> cluster.promote("node4"));
        cluster.assertRejects(ErrorCode.NODE_NOT_FOUND, () -> cluster.promote("node9"));
        cluster.assertRejects(ErrorCode.BAD_REQUEST, () -> cluster.promote(""));
    }

    @Test
    void shouldRejectRequestsOnAFollower() {
        cluster.isLeader = false;

        cluster.assertRejects(ErrorCode.NO_LEADER, () -> cluster.join(fromOperator("node5", URL), false));
        cluster.assertRejects(ErrorCode.NO_LEADER, () -> cluster.promote("node4"));
    }

    /** A stale copy or an emptied disk must not replace the record by which the members recognize it. */
    @ParameterizedTest
    @CsvSource({
        "disk, node5:7000, 8, true",
        "disk, node5:7000, 7, true",
        "disk, node5:7000, 6, false",
        "disk, moved:7000, 8, false",
        "other, node5:7000, 8, false"
    })
    void shouldUpdateARecordOnlyFromTheMembersCurrentProcess(
            String instance, String address, long boot, boolean updated) {
        cluster.join(fromAgent("node5", "node5:7000", "disk", 7), true);
        NodeDescription recorded = cluster.member("node5").node();
        NodeDescription sender = new NodeDescription("node5", address, URL, instance, boot, "upgraded", null);

        cluster.reconciler().queueHello(PeerHello.probe(sender, "cluster", 1, 1));
        cluster.reconciler().reconcile();

        assertThat(cluster.member("node5").node()).isEqualTo(updated ? sender : recorded);
    }

    @Test
    void shouldRecordTheLeadersOwnStartOnce() {
        cluster.reconciler().reconcile();
        cluster.reconciler().reconcile();

        assertThat(cluster.member("node1").node()).isEqualTo(HelloFixture.SELF.description());
        assertThat(cluster.changeCount).isOne();
    }

    private void assertConflict(JoinRequest request) {
        cluster.assertRejects(ErrorCode.CONFLICT, () -> cluster.join(request, true));
    }

    private static JoinRequest fromAgent(String id, String address, String instance, long boot) {
        return new JoinRequest(
                id,
                address,
                "http://" + id + ":8080",
                true,
                instance,
                Long.toString(boot),
                "test",
                null,
                null,
                AgentFormats.READABLE,
                null);
    }

    private static JoinRequest fromOperator(String id, String url) {
        return new JoinRequest(id, id + ":7000", url, null, null, null, null, null, null);
    }
}
