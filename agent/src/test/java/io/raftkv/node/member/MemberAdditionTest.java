package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.HealthProblem;
import io.raftkv.api.SupportedFormats;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.JoinResponse;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.cluster.PromoteResponse;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.api.node.VersionResponse;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a node joins under one identity, and votes only once it has the log on disk. The cluster starts with the
 * voters node1 to node3 and the nonvoter node4. The second argument of {@code join} is whether the sender has the
 * cluster token, and {@code pass} runs the leader's periodic tasks.
 */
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
        assertConflict(new JoinRequest(
                "node5", "node5:7000", URL, true, "disk", "1", "test", null, "other", AgentFormats.READABLE, null));
    }

    @Test
    void shouldRejectAnAgentThatIsTooOld() {
        SupportedFormats reads = new SupportedFormats(Map.of("command", 5, "placement", 2), Map.of());

        assertConflict(
                new JoinRequest("node5", "node5:7000", URL, true, "disk", "1", "1.5.0", null, null, reads, null));
        assertConflict(new JoinRequest("node5", "node5:7000", URL, true, "disk", "1", "1.0.0", null, null));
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
        cluster.leader = null;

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

    @Test
    void shouldPrepareReplicationBeforeAddingAMember() {
        List<Set<String>> nonvotersWhenPrepared = new ArrayList<>();
        cluster.beforeAdding = () -> nonvotersWhenPrepared.add(Set.copyOf(cluster.nonvoters));

        cluster.join(fromOperator("node5", URL), false);
        cluster.join(fromOperator("node5", URL), false);

        assertThat(nonvotersWhenPrepared).containsExactly(Set.of("node4"));
    }

    /** The default port may belong to another agent on the same host, whose cluster is irrelevant. */
    @ParameterizedTest
    @CsvSource({"node5, '', false", "node5, 00000000-0000-0000-0000-00000000c1a5, false", "neighbor, other, true"})
    void shouldWarnAnOperatorOnlyIfTheNodeItselfDoesNotRespond(String responder, String clusterId, boolean warns) {
        cluster.probe = agent(responder, clusterId);

        JoinResponse response = cluster.join(fromOperator("node5", null), false);

        assertThat(response.warning() != null).isEqualTo(warns);
    }

    @Test
    void shouldRejectAnOperatorsJoinOfANodeThatRunsInAnotherCluster() {
        cluster.probe = agent("node5", "other");

        assertConflict(fromOperator("node5", URL));
    }

    @Test
    void shouldAdmitANodeWithTheDataOfThisClusterWithoutAWarning() {
        String clusterId = HelloFixture.SELF.clusterId().toString();
        JoinRequest request = new JoinRequest(
                "node5", "node5:7000", URL, true, "disk", "1", "test", null, clusterId, AgentFormats.READABLE, null);

        assertThat(cluster.join(request, true).warning()).isNull();
    }

    /** A rebuild would remove the member, which is healthy if it still responds with its recorded data directory. */
    @ParameterizedTest
    @CsvSource({"disk, false", "emptied, true"})
    void shouldAdviseARebuildOnlyIfTheMembersDataDirectoryIsGone(String responding, boolean rebuild) {
        cluster.join(fromAgent("node5", "node5:7000", "disk", 1), true);
        PeerHello hello = HelloFixture.from("node5").instance(responding).hello();
        cluster.probe = new FakeAgents(Optional.of(hello), true);

        ApiException rejection = catchThrowableOfType(
                ApiException.class, () -> cluster.join(fromAgent("node5", "node5:7000", "emptied", 1), true));

        assertThat(rejection.details().containsKey(HealthProblem.NEEDS_REBUILD)).isEqualTo(rebuild);
    }

    @Test
    void shouldKeepRecordedUrlsThatAnOperatorsRepeatedJoinOmits() {
        cluster.join(fromOperator("node5", URL), false);
        cluster.join(fromOperator("node5", null), false);
        assertThat(cluster.member("node5").displayUrl()).isEqualTo(URL);

        String etcd = "http://node5:2379";
        cluster.join(
                new JoinRequest(
                        "node5", "node5:7000", URL, true, "disk", "1", "test", null, null, AgentFormats.READABLE, etcd),
                true);
        cluster.join(fromOperator("node5", null), false);

        assertThat(cluster.member("node5").node().etcd()).isEqualTo(etcd);
    }

    @Test
    void shouldReportAndRetryChangesThatTheEngineRejects() {
        cluster.configurationIsBusy = true;
        assertOutcomeUnknown(() -> cluster.join(fromOperator("node5", URL), false));
        assertOutcomeUnknown(cluster.reconciler()::reconcile);
        assertOutcomeUnknown(() -> cluster.promote("node4"));

        cluster.configurationIsBusy = false;
        cluster.reconciler().reconcile();

        assertThat(cluster.voters).contains("node4");
        assertThat(cluster.nonvoters).containsExactly("node5");
    }

    private static void assertOutcomeUnknown(Runnable request) {
        assertThatThrownBy(request::run).hasFieldOrPropertyWithValue("code", ErrorCode.OUTCOME_UNKNOWN);
    }

    private static FakeAgents agent(String id, String clusterId) {
        VersionResponse version = new VersionResponse("test", null, null, null, id, clusterId, 1, Map.of(), null, null);
        return new FakeAgents(Optional.of(version), Optional.empty(), false);
    }

    private void assertConflict(JoinRequest request) {
        cluster.assertRejects(ErrorCode.CONFLICT, () -> cluster.join(request, true));
    }

    /** Returns an agent's own request, with the instance ID of its data directory and its boot ID. */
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
