package io.raftkv.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.raftkv.api.Json;
import io.raftkv.api.cluster.PeerHello;
import io.raftkv.api.node.NodeDescription;
import io.raftkv.command.Mutation;
import io.raftkv.node.bootstrap.FenceReason;
import io.raftkv.node.cluster.BootIdCodec;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.NodeIdentity;
import io.raftkv.node.cluster.ServingGate;
import io.raftkv.node.member.HelloHandler;
import io.raftkv.node.member.MembershipReconciler;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.RaftEngine;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.StoredValue;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All members of a restored cluster restart at once. Their applied state is the backup's (index 54), which records
 * node1 with the instance ID "old". The join with its new ID is only in the log (up to index 60). A peer's records must
 * not fence a node until the peer has applied those entries.
 */
class StaleRecordsTest {
    private static final UUID CLUSTER = UUID.randomUUID();
    private static final NodeIdentity SELF = new NodeIdentity(
            "node1",
            PeerAddress.parse("node1:7000"),
            "http://node1:8080",
            CLUSTER,
            7,
            "new",
            BootIdCodec.of(2, 0),
            "test");
    private static final FencingPolicy RESTARTED = new FencingPolicy(SELF, Optional.empty(), true, 60);

    @ParameterizedTest
    @CsvSource({"54,", "59,", "60, OTHER_INSTANCE"})
    void shouldNotTrustRecordsThatMayPredateLocalLog(long peerAppliedIndex, FenceReason expected) {
        assertThat(RESTARTED.evaluate(responseWithOldInstance(peerAppliedIndex)))
                .isEqualTo(Optional.ofNullable(expected));
    }

    @ParameterizedTest
    @CsvSource({"LEADER, false, false", "LEADER, true, true", "FOLLOWER, false, true"})
    void shouldShareRecordsAsLeaderOnlyAfterApplyingEarlierTerms(
            EngineRole role, boolean caughtUpAsLeader, boolean sharesRecord) {
        MemberRecordCache directory = directoryOf(member("node2", "old"), member("node1", SELF.instanceId()));

        PeerHello response = handlerInRole(role, caughtUpAsLeader, directory).reply(hello("node2", 0, "null"));

        assertThat(response.knowsYou()).isTrue();
        assertThat(response.you() != null).isEqualTo(sharesRecord);
    }

    /**
     * A record with the responder's previous instance ID is outdated, and the requester may have been removed since.
     */
    @ParameterizedTest
    @ValueSource(strings = {"of its former life", "new"})
    void shouldNotReportMembershipBeforeOwnJoinIsApplied(String instanceId) {
        MemberRecordCache directory = directoryOf(member("node2", "old"), member("node1", instanceId));

        PeerHello response =
                handlerInRole(EngineRole.FOLLOWER, false, directory).reply(hello("node2", 0, "null"));

        assertThat(response.knowsYou()).isEqualTo(instanceId.equals(SELF.instanceId()) ? true : null);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void shouldNotFenceMemberWhoseJoinThePeerAppliesWhileResponding(int readsBeforeElection) {
        for (boolean wins : List.of(true, false)) {
            RestartedPeer peer = new RestartedPeer(readsBeforeElection, wins);
            HelloHandler handler = handler(peer, peer.directory, peer::reflectedIndex, peer::hasCaughtUp);

            for (int i = 0; i < 12; i++) {
                PeerHello response = handler.reply(hello("node1", 54, "null"));

                assertThat(RESTARTED.evaluate(response)).as("%s", response).isEmpty();
            }
            assertThat(handler.reply(hello("node1", 54, "null")).you().instanceId())
                    .isEqualTo(SELF.instanceId());
        }
    }

    /** A peer that starts from the backup's records, and advances by one stage whenever its progress is read. */
    private static final class RestartedPeer extends RaftEngineStub {
        private static final int ELECTION_OVER = 0;
        private static final int STATE_APPLIED = 1;
        private static final int RECORDS_UPDATED = 2;

        final MemberRecordCache directory = directoryOf(member("node1", "old"));
        private final boolean wins;
        private int stage;

        RestartedPeer(int readsBeforeElection, boolean wins) {
            this.wins = wins;
            stage = ELECTION_OVER - readsBeforeElection - 1;
        }

        private int advance() {
            if (++stage == RECORDS_UPDATED) {
                apply(directory, member("node1", SELF.instanceId()));
            }
            return stage;
        }

        @Override
        public EngineStatus status() {
            EngineRole elected = wins ? EngineRole.LEADER : EngineRole.FOLLOWER;
            EngineRole role = advance() >= ELECTION_OVER ? elected : EngineRole.CANDIDATE;
            long applied = stage >= STATE_APPLIED ? 60 : 54;
            return new EngineStatus(
                    role, Optional.empty(), 3, applied, applied, 60, new Membership(List.of(), List.of()));
        }

        long reflectedIndex() {
            return advance() >= RECORDS_UPDATED ? 60 : 54;
        }

        boolean hasCaughtUp() {
            return advance() >= RECORDS_UPDATED && wins;
        }
    }

    private static MemberRecord member(String nodeId, String instanceId) {
        return new MemberRecord(
                new NodeDescription(
                        nodeId, nodeId + ":7000", "http://" + nodeId + ":8080", instanceId, 1, "test", null),
                MemberIntent.VOTER);
    }

    private static MemberRecordCache directoryOf(MemberRecord... members) {
        MemberRecordCache directory = new MemberRecordCache();
        for (MemberRecord member : members) {
            apply(directory, member);
        }
        return directory;
    }

    private static void apply(MemberRecordCache directory, MemberRecord member) {
        Mutation.Put record = (Mutation.Put) MemberRecordCache.put(member);
        directory.onApplied(record.key(), new StoredValue(1, record.value()));
    }

    private static HelloHandler handlerInRole(EngineRole role, boolean caughtUpAsLeader, MemberRecordCache directory) {
        return handler(inRole(role), directory, () -> 54, () -> caughtUpAsLeader);
    }

    private static HelloHandler handler(
            RaftEngine engine,
            MemberRecordCache directory,
            LongSupplier appliedIndex,
            BooleanSupplier caughtUpAsLeader) {
        ServingGate gate = new ServingGate();
        return new HelloHandler(
                SELF,
                engine,
                directory,
                appliedIndex,
                gate,
                new DivergenceDetector("node1", Set::of, text -> {}, raised -> {}),
                new MatchIndexCache(),
                new PeerHelloCache(() -> 0),
                Optional::empty,
                new MembershipReconciler(SELF, directory, null, null, null, null, caughtUpAsLeader),
                () -> null);
    }

    private static RaftEngine inRole(EngineRole role) {
        return new RaftEngineStub() {
            @Override
            public EngineStatus status() {
                return new EngineStatus(role, Optional.empty(), 3, 54, 54, 60, new Membership(List.of(), List.of()));
            }
        };
    }

    private static PeerHello responseWithOldInstance(long applied) {
        return hello("node3", applied, "{\"instance_id\":\"old\",\"boot_id\":1,\"removed\":false}");
    }

    /** Parses a hello, in which {@code you} is the JSON of the sender's record of the recipient. */
    private static PeerHello hello(String nodeId, long applied, String you) {
        String json = "{\"node_id\":\"" + nodeId + "\",\"cluster_id\":\"" + CLUSTER
                + "\",\"epoch\":7,\"state\":\"Follower\",\"applied_index\":" + applied + ",\"you\":" + you + "}";
        try {
            return Json.mapper().readValue(json, PeerHello.class);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(json, e);
        }
    }
}
