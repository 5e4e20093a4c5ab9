package io.raftkv.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.NodesResponse;
import io.raftkv.command.Mutation;
import io.raftkv.node.cluster.HelloFixture;
import io.raftkv.node.cluster.MemberIntent;
import io.raftkv.node.cluster.MemberRecord;
import io.raftkv.node.cluster.MemberRecordCache;
import io.raftkv.node.cluster.MemberTombstone;
import io.raftkv.node.fencing.MatchIndexCache;
import io.raftkv.node.fencing.MatchIndexes;
import io.raftkv.node.fencing.MemberMatchIndex;
import io.raftkv.node.fencing.PeerHelloCache;
import io.raftkv.raft.EngineRole;
import io.raftkv.raft.EngineStatus;
import io.raftkv.raft.Membership;
import io.raftkv.raft.PeerAddress;
import io.raftkv.raft.PeerProgress;
import io.raftkv.raft.PeerTraffic;
import io.raftkv.raft.RaftEngineStub;
import io.raftkv.statemachine.StoredValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the node list follows the Raft configuration for every combination of three other members' records. */
final class ClusterViewTest {
    private static final int OTHERS = 3;

    /** A member's role in the Raft configuration. */
    private enum ConfiguredRole {
        VOTER,
        NONVOTER,
        ABSENT
    }

    private static final MemberIntent[] RECORDS = {
        null, MemberIntent.NONVOTER, MemberIntent.VOTER, MemberIntent.PROMOTING, MemberIntent.LEAVING
    };

    @Test
    void shouldListExactlyConfiguredMembersAndPendingPromotions() {
        int states = ConfiguredRole.values().length * RECORDS.length;
        for (int combination = 0; combination < states * states * states; combination++) {
            List<PeerAddress> voters = new ArrayList<>(List.of(HelloFixture.SELF.address()));
            List<PeerAddress> nonvoters = new ArrayList<>();
            List<String> expected = new ArrayList<>(List.of("node1:7000=Voter"));
            MemberRecordCache directory = new MemberRecordCache();
            int rest = combination;
            for (int i = 0; i < OTHERS; i++) {
                ConfiguredRole role = ConfiguredRole.values()[rest % ConfiguredRole.values().length];
                rest /= ConfiguredRole.values().length;
                MemberIntent intent = RECORDS[rest % RECORDS.length];
                rest /= RECORDS.length;
                PeerAddress address = new PeerAddress("host" + i, 7000);
                if (intent != null) {
                    record(directory, "id" + i, address, intent);
                }
                switch (role) {
                    case VOTER -> voters.add(address);
                    case NONVOTER -> nonvoters.add(address);
                    case ABSENT -> {}
                }
                if (role == ConfiguredRole.VOTER) {
                    expected.add(address + "=Voter");
                } else if (role == ConfiguredRole.NONVOTER || intent == MemberIntent.PROMOTING) {
                    expected.add(address + "=Nonvoter");
                }
            }
            NodesResponse nodes =
                    view(new Membership(voters, nonvoters), directory).nodes();
            assertThat(nodes.nodes())
                    .as("combination %s", combination)
                    .extracting(node -> node.address() + "=" + node.suffrage())
                    .containsExactlyInAnyOrderElementsOf(expected);
            assertThat(nodes.count()).isEqualTo(expected.size());
        }
    }

    /**
     * An operator who moves on to the next node before this node is a voter could leave the cluster without a quorum.
     */
    @ParameterizedTest
    @CsvSource({"VOTER,true", "PROMOTING,true", "NONVOTER,false", ",true"})
    void shouldReportPendingPromotionUntilNodeIsVoter(MemberIntent intent, boolean awaits) {
        PeerAddress own = HelloFixture.SELF.address();
        PeerAddress bootstrapNode = new PeerAddress("host1", 7000);
        MemberRecordCache directory = new MemberRecordCache();
        if (intent != null) {
            record(directory, HelloFixture.SELF.nodeId(), own, intent);
        }

        assertThat(view(new Membership(List.of(bootstrapNode), List.of(own)), directory)
                        .awaitsPromotion())
                .isEqualTo(awaits);
        assertThat(view(new Membership(List.of(bootstrapNode, own), List.of()), directory)
                        .awaitsPromotion())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRecognizeOnlyTheRemovalOfItsOwnDataDirectory(boolean own) {
        MemberRecordCache directory = new MemberRecordCache();
        ClusterView view = view(new Membership(List.of(HelloFixture.SELF.address()), List.of()), directory);
        assertThat(view.hasAppliedOwnRemoval()).isFalse();

        Mutation.Put put = (Mutation.Put) MemberRecordCache.put(new MemberTombstone(
                HelloFixture.SELF.nodeId(), "node1:7000", null, own ? HelloFixture.SELF.instanceId() : "replaced", 1));
        directory.onApplied(put.key(), new StoredValue(1, put.value()));

        assertThat(view.hasAppliedOwnRemoval()).isEqualTo(own);
    }

    /**
     * The lag is the leader's index 1,000 minus the recorded 880. It is unknown for the member whose recorded index
     * belongs to another instance ID than its current one, "i".
     */
    @Test
    void shouldReportLagOfUnreachableMember() {
        PeerAddress offline = new PeerAddress("host1", 7000);
        PeerAddress replaced = new PeerAddress("host2", 7000);
        MemberRecordCache directory = new MemberRecordCache();
        record(directory, "id1", offline, MemberIntent.VOTER);
        record(directory, "id2", replaced, MemberIntent.VOTER);
        MatchIndexCache matchIndexes = new MatchIndexCache();
        Mutation.Put put = (Mutation.Put) MatchIndexCache.put(new MatchIndexes(
                900,
                List.of(
                        new MemberMatchIndex(offline.toString(), null, "i", 880),
                        new MemberMatchIndex(replaced.toString(), null, "of its old disk", 900))));
        matchIndexes.onApplied(put.key(), new StoredValue(1, put.value()));
        Membership membership = new Membership(List.of(HelloFixture.SELF.address(), offline, replaced), List.of());
        PeerProgress unreachable = new PeerProgress(0, 60_000, false);

        ClusterView view = view(
                new EngineStatus(EngineRole.LEADER, Optional.empty(), 1, 1_000, 1_000, 1_000, membership),
                Map.of(offline, unreachable, replaced, unreachable),
                directory,
                matchIndexes);

        assertThat(view.peers()).extracting(PeerStats::lag).containsExactly(120L, null);
    }

    private static void record(MemberRecordCache directory, String id, PeerAddress address, MemberIntent intent) {
        Mutation.Put put = (Mutation.Put)
                MemberRecordCache.put(new MemberRecord(TestNodeDescriptions.at(id, address.toString(), null), intent));
        directory.onApplied(put.key(), new StoredValue(1, put.value()));
    }

    private static ClusterView view(Membership membership, MemberRecordCache directory) {
        return view(
                new EngineStatus(EngineRole.FOLLOWER, Optional.empty(), 1, 1, 1, 1, membership),
                Map.of(),
                directory,
                new MatchIndexCache());
    }

    private static ClusterView view(
            EngineStatus status,
            Map<PeerAddress, PeerProgress> progress,
            MemberRecordCache directory,
            MatchIndexCache matchIndexes) {
        RaftEngineStub engine = new RaftEngineStub() {
            @Override
            public EngineStatus status() {
                return status;
            }

            @Override
            public Map<PeerAddress, PeerProgress> progress() {
                return progress;
            }

            @Override
            public Map<PeerAddress, PeerTraffic> traffic() {
                return Map.of();
            }
        };
        return new ClusterView(
                HelloFixture.SELF, engine, directory, new PeerHelloCache(() -> 0), matchIndexes, Duration.ofSeconds(2));
    }
}
