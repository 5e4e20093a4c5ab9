package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.ApiException;
import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.JoinRequest;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.config.AgentConfig;
import io.raftkv.config.ConfigLoader;
import io.raftkv.config.ConfigSources;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecords;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.VersionedRecord;
import io.raftkv.raft.PeerAddress;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the validation that rejects a join before anything is written. The procedure's second argument is whether Raft
 * is enabled. {@link FakeAgents} sets the probed node's hello, and whether its Raft port is open.
 */
class JoinProcedureTest {
    private static final String MEMBER_INSTANCE_ID = "its own";
    private static final String OTHER_INSTANCE_ID = "other";
    private static final String CLUSTER_ID = "c";
    private static final String LEADER_INSTANCE_ID = "i";
    private static final NodeIdentity NODE1 = new NodeIdentity(
            "node1",
            PeerAddress.parse("node1:7000"),
            "http://node1:8080",
            UUID.randomUUID(),
            1,
            LEADER_INSTANCE_ID,
            1,
            "1.0.0");

    @Test
    void shouldRejectJoinOnStandaloneNode() throws Exception {
        AgentConfig standalone = ConfigLoader.load(
                        new ConfigSources(Map.of("raft.node_id", "node1"), Map.of(), Optional.empty()))
                .config();
        JoinProcedure procedure =
                new JoinProcedure(NODE1, JoinProcedure.unreachable(standalone), null, null, null, null);

        assertThatThrownBy(() -> procedure.join(request("node4"), true))
                .asInstanceOf(InstanceOfAssertFactories.type(ApiException.class))
                .satisfies(refused -> assertThat(refused.code()).isEqualTo(ErrorCode.CONFLICT))
                .extracting(ApiException::getMessage)
                .asString()
                .contains("node1 runs standalone", "raft.enabled: true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://bad host:8080", "ftp://node4:8080", "node4:8080", "http://", ""})
    void shouldRejectInvalidHttpAddress(String http) {
        JoinProcedure procedure = new JoinProcedure(NODE1, Optional.empty(), null, null, null, null);
        JoinRequest request = new JoinRequest("node4", "node4:7000", http, null, null, null, null, null, null);

        assertThatThrownBy(() -> procedure.join(request, true))
                .asInstanceOf(InstanceOfAssertFactories.type(ApiException.class))
                .satisfies(refused -> assertThat(refused.code()).isEqualTo(ErrorCode.BAD_REQUEST))
                .extracting(ApiException::getMessage)
                .asString()
                .contains("http is '" + http + "'");
    }

    /**
     * {@code rejectForeignNode} throws for a node of another cluster, and otherwise returns a warning or null. A node
     * that an operator adds may run in another cluster on another HTTP port, and would then remain an unreachable
     * nonvoter. An agent's automatic request names its cluster if it has one, so it needs no warning.
     */
    @Test
    void shouldWarnWhenJoiningNodeCannotBeProbed() {
        JoinProcedure procedure =
                new JoinProcedure(NODE1, Optional.empty(), null, null, new FakeAgents(Optional.empty(), false), null);
        PeerAddress address = PeerAddress.parse("node4:7000");

        assertThat(procedure.rejectForeignNode(request("node4"), address))
                .contains("node4 does not respond at http://node4:8080", "runs in another cluster");
        JoinRequest automatic = new JoinRequest("node4", "node4:7000", null, true, null, null, null, null, null);
        assertThat(procedure.rejectForeignNode(automatic, address)).isNull();
    }

    /** A node that waits to join keeps its Raft port closed, so an open port means that it is already in a cluster. */
    @Test
    void shouldRejectNodeWithOpenRaftPortButNoHttpResponse() {
        JoinProcedure procedure =
                new JoinProcedure(NODE1, Optional.empty(), null, null, new FakeAgents(Optional.empty(), true), null);

        assertThatThrownBy(() -> procedure.rejectForeignNode(request("node4"), PeerAddress.parse("node4:7000")))
                .asInstanceOf(InstanceOfAssertFactories.type(ApiException.class))
                .satisfies(refused -> assertThat(refused.code()).isEqualTo(ErrorCode.CONFLICT))
                .extracting(ApiException::getMessage)
                .asString()
                .contains("node4:7000 is open", "--http");
    }

    /**
     * A join with a member's node ID but another instance ID has two possible causes. If the member still responds with
     * its recorded instance ID, a second node runs a copy of its configuration. The error must then not advise
     * {@code raftkvctl replace}, which is meant for a wiped disk and would remove the healthy member.
     */
    @Test
    void shouldDistinguishCopiedConfigurationFromWipedDisk() {
        MemberRecord member = new MemberRecord(
                new NodeDescription("node1", "node1:7000", "http://node1:8080", MEMBER_INSTANCE_ID, 1, "test", null),
                MemberIntent.VOTER);
        MemberRecords memberRecords = new MemberRecords(Map.of("node1", new VersionedRecord<>(member, 1)), Map.of());
        PeerHello memberHello = PeerHello.probe(member.node(), CLUSTER_ID, 1, 1);
        JoinRequest duplicate =
                new JoinRequest("node1", "node1:7000", null, true, OTHER_INSTANCE_ID, null, null, null, null);

        assertThatThrownBy(() -> new JoinProcedure(
                                NODE1,
                                Optional.empty(),
                                null,
                                null,
                                new FakeAgents(Optional.of(memberHello), true),
                                null)
                        .rejectDuplicateNodeId(duplicate, memberRecords))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("set raft.node_id")
                .hasMessageNotContaining("replace");
        // The member does not respond, so its disk may have been wiped, and this check passes.
        new JoinProcedure(NODE1, Optional.empty(), null, null, new FakeAgents(Optional.empty(), true), null)
                .rejectDuplicateNodeId(duplicate, memberRecords);
    }

    /** Returns an operator's request without an HTTP address. */
    private static JoinRequest request(String nodeId) {
        return new JoinRequest(nodeId, nodeId + ":7000", null, null, null, null, null, null, null);
    }
}
