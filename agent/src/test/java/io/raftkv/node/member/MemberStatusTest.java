package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.NodeView;
import io.raftkv.api.cluster.RemovedNode;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.node.bootstrap.AgentFormats;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberTombstone;
import io.raftkv.raft.PeerProgress;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the members' status that a leader and a follower report to an operator. */
final class MemberStatusTest {
    private final LeaderFixture cluster = new LeaderFixture();
    private final ClusterView view = cluster.view();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({
        "node3, VOTER,     false, follower, up",
        "node3, VOTER,     true,  follower, down",
        "node3, PROMOTING, false, follower, up",
        "node3, LEAVING,   true,  follower, leaving",
        "node4, NONVOTER,  false, learner,  up",
        "node4, VOTER,     false, learner,  joining",
        "node4, VOTER,     true,  learner,  down",
        "node4, PROMOTING, true,  learner,  promoting",
        "node1, VOTER,     false, leader,   up"
    })
    void shouldReportRoleAndStatusOnTheLeader(
            String id, MemberIntent intent, boolean down, String role, String status) {
        cluster.setMember(id, intent, AgentFormats.READABLE);
        cluster.exchangeHellos();
        if (down) {
            cluster.down.add(id);
        }

        assertThat(view.nodes().nodes())
                .extracting(NodeView::id, NodeView::role, NodeView::status)
                .contains(tuple(id, role, status));
    }

    @Test
    void shouldReportNeitherFailuresNorLagOnAFollower() {
        cluster.leader = "node2";
        cluster.silent.addAll(List.of("node1", "node2", "node3"));
        cluster.exchangeHellos();

        assertThat(view.nodes().nodes())
                .extracting(NodeView::role, NodeView::status, NodeView::matchIndex, NodeView::lag)
                .containsExactly(
                        tuple("follower", "up", null, null),
                        tuple("leader", "up", null, null),
                        tuple("follower", "unknown", null, null),
                        tuple("learner", "up", null, null));
        assertThat(view.failureTolerance()).isOne();
    }

    @Test
    void shouldReportReplicationProgressOnTheLeader() {
        cluster.replication.put("node2", new PeerProgress(970, LeaderFixture.WINDOW.toMillis(), false));
        cluster.replication.put("node3", new PeerProgress(0, -1, false));

        assertThat(view.nodes().nodes())
                .extracting(NodeView::status, NodeView::matchIndex, NodeView::lag)
                .containsExactly(
                        tuple("up", 1_000L, 0L),
                        tuple("up", 970L, 30L),
                        tuple("down", 0L, 1_000L),
                        tuple("up", 1_000L, 0L));
        assertThat(view.peers())
                .extracting(PeerStats::lastContactMillis)
                .containsExactly(LeaderFixture.WINDOW.toMillis(), null, 0L);
        assertThat(view.failureTolerance()).isZero();
    }

    /** A member reports a match index of 0 until its first response to a new leader. */
    @ParameterizedTest
    @CsvSource({"1000, 0, false", "900, 0, false", "899, 0, true", "0, 0, false", "1000, 60000, true"})
    void shouldListTheMembersThatMayStillNeedTheLog(long matchIndex, long lastContactMillis, boolean listed) {
        cluster.replication.put("node4", new PeerProgress(matchIndex, lastContactMillis, false));

        assertThat(view.laggingMembers()).isEqualTo(listed ? List.of("node4") : List.of());
    }

    @Test
    void shouldDescribeItselfAndTheLeaderBeforeAllRecordsAreApplied() {
        NodeDescription node2 = new NodeDescription(
                "node2", "node2:7000", "http://node2:8080", "i", 1, "2.0", null, "http://node2:2379");
        cluster.apply(MemberRecordCache.put(new MemberRecord(node2, MemberIntent.VOTER)));
        cluster.apply(MemberRecordCache.delete("node1"));
        cluster.apply(MemberRecordCache.delete("node3"));
        long term = cluster.status().term();

        assertThat(view.nodes().nodes())
                .extracting(NodeView::id, NodeView::http, NodeView::version, NodeView::etcd)
                .startsWith(
                        tuple("node1", "http://node1:8080", "test", null),
                        tuple("node2", node2.http(), "2.0", node2.etcd()),
                        tuple("node3", null, null, null));
        assertThat(view.leader())
                .isEqualTo(new LeaderResponse("node1", "Leader", "node1:7000", "http://node1:8080", term));
        cluster.leader = "node2";
        assertThat(view.leader()).isEqualTo(new LeaderResponse("node2", "Follower", "node2:7000", node2.http(), term));
        cluster.leader = null;
        assertThat(view.leader()).isEqualTo(new LeaderResponse("", "Follower", null, null, term));
    }

    @Test
    void shouldListAMemberAsRemovedOnlyAfterItHasLeftTheConfiguration() {
        cluster.apply(MemberRecordCache.put(new MemberTombstone("node3", "node3:7000", "http://node3:8080", "i", 77)));
        assertThat(view.nodes().removed()).isEmpty();

        cluster.voters.remove("node3");

        assertThat(view.nodes().removed()).containsExactly(new RemovedNode("node3", "http://node3:8080", 77));
    }
}
