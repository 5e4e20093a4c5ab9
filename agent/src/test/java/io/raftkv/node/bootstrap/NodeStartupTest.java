package io.raftkv.node.bootstrap;

import static io.raftkv.node.bootstrap.StartingNode.DOES_NOT_LIST_THIS_NODE;
import static io.raftkv.node.bootstrap.StartingNode.LISTS_THIS_NODE;
import static io.raftkv.node.bootstrap.StartingNode.STILL_CATCHING_UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests whether a starting node resumes, bootstraps, joins or refuses to start, with real files and fake peers. Unless
 * a test changes it, the node has {@code raft.bootstrap: true} and an empty data directory.
 *
 * <p>The {@code raft/} directory holds a member's identity, term and vote, so a node without it is not a member.
 * {@code RunbookRestoreTest} covers restores.
 */
@Tag("slow")
class NodeStartupTest {
    @TempDir
    private Path directory;

    private StartingNode node;

    @BeforeEach
    void createNode() throws Exception {
        node = new StartingNode(directory.resolve("node1"), "node1", "raft.bootstrap=true");
    }

    @Test
    void shouldBootstrapEmptyClusterAndResumeAfterRestart() throws Exception {
        StoredIdentity bootstrapped;
        try (PreparedNode prepared = node.start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 1)) {
            bootstrapped = prepared.identity();
            assertThat(bootstrapped.epoch()).isEqualTo(1);
            assertThat(bootstrapped.bootstrapIndex()).isZero();
            assertThat(prepared.initialMembership().voters()).hasToString("[node1:7000]");
            nodeIncarnation.write("key", 3);
        }
        // A member contacts no peer at startup, so that members can start in any order.
        node.sentHellos.clear();
        try (PreparedNode prepared = node.with("raft.bootstrap", "false").start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 2)) {
            assertThat(prepared.identity().clusterId()).isEqualTo(bootstrapped.clusterId());
            assertThat(prepared.identity().bootCounter()).isEqualTo(2);
            assertThat(nodeIncarnation.has("key2")).isTrue();
            assertThat(node.sentHellos).isEmpty();
        }
    }

    @Test
    void shouldRefuseNewNodeWithoutBootstrapOrJoinAddress() {
        assertRefused(node.with("raft.bootstrap", "false")::start, "raft.bootstrap: true on exactly one node");
    }

    @Test
    void shouldRefuseADirectoryThatIsInUse() throws Exception {
        try (PreparedNode running = node.start()) {
            assertThat(running.lock()).isNotNull();
            assertRefused(node::start, "in use by another process");
        }
    }

    @Test
    void shouldJoinInsteadOfBootstrappingWhenLiveClusterDoesNotKnowThisNode() throws Exception {
        String cluster = "7f3a1c52-0d5b-4c1e-9a55-2f6d1f0e8b11";
        node.with("raft.join_addr", "node2:8080")
                .addPeer("http://node2:8080", "node2", cluster, DOES_NOT_LIST_THIS_NODE);
        node.acceptJoins(cluster, 3);
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.identity().clusterId()).hasToString(cluster);
            assertThat(prepared.identity().isFounder()).isFalse();
        }
    }

    /** A peer that is still catching up has an outdated membership, but it proves that a cluster exists. */
    @Test
    void shouldJoinWhenOnlyRespondingPeerDoesNotKnowMembershipYet() throws Exception {
        String cluster = "7f3a1c52-0d5b-4c1e-9a55-2f6d1f0e8b11";
        node.with("raft.join_addr", "node2:8080").addPeer("http://node2:8080", "node2", cluster, STILL_CATCHING_UP);
        node.acceptJoins(cluster, 3);
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.identity().isFounder()).isFalse();
        }
    }

    /** The cluster may already have added the node, so it must not bootstrap even if no peer responds anymore. */
    @Test
    void shouldNotBootstrapAfterInterruptedJoin() throws Exception {
        String cluster = "7f3a1c52-0d5b-4c1e-9a55-2f6d1f0e8b11";
        node.with("raft.join_addr", "node2:8080")
                .addPeer("http://node2:8080", "node2", cluster, DOES_NOT_LIST_THIS_NODE);
        assertRefused(node::start, "rejected the join request from node1");

        node.hellos.clear();
        assertRefused(node::start, "the file \"joining\"");
        assertThat(node.data.resolve("raft")).doesNotExist();

        node.addPeer("http://node2:8080", "node2", cluster, LISTS_THIS_NODE);
        node.acceptJoins(cluster, 3);
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.identity().clusterId()).hasToString(cluster);
            assertThat(prepared.identity().instanceId())
                    .isEqualTo(node.joins.get(0).instanceId());
        }
    }

    /** The cluster was recovered without this node, and the operator has moved its data away in order to rejoin. */
    @Test
    void shouldJoinNewerEpochAfterOldDataIsMovedAway() throws Exception {
        node.start().close();
        Files.move(node.data, node.data.resolveSibling(node.data.getFileName() + ".backup.20261217"));
        assertRefused(node::start, "holds data of this node");

        String cluster = "7f3a1c52-0d5b-4c1e-9a55-2f6d1f0e8b11";
        node.with("raft.join_addr", "node2:8080")
                .addPeer("http://node2:8080", "node2", cluster, DOES_NOT_LIST_THIS_NODE);
        node.acceptJoins(cluster, 3);
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.identity().clusterId()).hasToString(cluster);
        }
    }

    @Test
    void shouldRefuseWipedBootstrapNodeThatIsStillAMember() throws Exception {
        node.with("raft.join_addr", "node2:8080").addPeer("http://node2:8080", "node2", "7f3a", LISTS_THIS_NODE);
        assertRefused(node::start, "node2 still counts this node as a member of 7f3a", "raftkvctl replace node1");
        assertThat(node.data.resolve("raft")).doesNotExist();
    }

    @Test
    void shouldProbeMembersListedInSnapshot() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation
                    .members("node1=node1:7000", "node2=node2:7000")
                    .write("key", 3)
                    .snapshot();
        }
        node.removeRaft();
        node.removeLog();
        node.addPeer("http://node2:8000", "node2", "7f3a", LISTS_THIS_NODE);
        assertRefused(node::start, "node2 still counts this node as a member");
    }

    /**
     * The members appear only in the unapplied WAL. Without their URLs, a node with a stale data directory could vote
     * before it has asked them whether it is fenced.
     */
    @Test
    void shouldLoadMemberUrlsFromDiskBeforeParticipating() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("key", 1).snapshot();
            nodeIncarnation.members("node1=node1:7000", "node2=node2:7000", "node3=node3:7000");
        }
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.membersOnDisk()).hasSize(2).allMatch(url -> url.matches("http://node[23]:80[08]0"));
        }
    }

    @Test
    void shouldReportWhyRemovedNodeCannotRejoin() throws Exception {
        node.with("raft.bootstrap", "false").with("raft.join_addr", "node2:8080");
        node.joinOutcome = new JoinOutcome.Refused(
                "node1 was removed from this cluster: raftkvctl join node1", Optional.empty(), false);
        assertRefused(node::start, "node1 was removed from this cluster: raftkvctl join node1");
    }

    @Test
    void shouldReuseInstanceIdOnlyUntilJoinCompletes() throws Exception {
        node.with("raft.bootstrap", "false").with("raft.join_addr", "node2:8080");
        assertRefused(node::start, "rejected the join request from node1");
        node.acceptJoins("7f3a1c52-0d5b-4c1e-9a55-2f6d1f0e8b11", 1);
        node.start().close();
        node.removeRaft();
        node.start().close();
        assertThat(node.joins).hasSize(3);
        assertThat(node.joins.get(1).instanceId()).isEqualTo(node.joins.get(0).instanceId());
        assertThat(node.joins.get(2).instanceId())
                .isNotEqualTo(node.joins.get(0).instanceId());
    }

    @Test
    void shouldRefuseAnIdentityThatWasEdited() throws Exception {
        node.start().close();
        Path identity = node.data.resolve("raft/identity");
        Files.writeString(identity, Files.readString(identity).replace("node1:7000", "node9:7000"));
        assertRefused(node::start, "raft/ is corrupt", "checksum", "raftkvctl replace node1");
    }

    @Test
    void shouldRefuseToStartWithoutTermAndVoteFile() throws Exception {
        node.start().close();
        Files.delete(node.data.resolve("raft/term-and-vote"));
        assertRefused(node::start, "term and vote are missing", "must not vote");
    }

    @Test
    void shouldRefuseMemberWithMissingLogAndReportSnapshotIndex() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("key", 5).snapshot();
        }
        node.removeLog();
        assertRefused(node::start, "this member's log (*.wal) is missing", "snapshot-5");
    }

    @Test
    void shouldNotBootstrapEmptyClusterWhenSnapshotsAreUnreadable() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("key", 5).snapshot();
        }
        node.removeRaft();
        node.removeLog();
        Files.writeString(node.data.resolve("snapshots/snapshot-5/MANIFEST.json"), "{}");
        assertRefused(node::start, "nothing in it can be used", "snapshot-5");
    }

    @Test
    void shouldQuarantineCorruptLogAndBootstrapFromSnapshot() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("key", 5).snapshot();
            nodeIncarnation.write("more", 50);
        }
        node.removeRaft();
        damageLog();
        try (NodeIncarnation nodeIncarnation = node.startInTerm(2)) {
            assertThat(nodeIncarnation.has("key4")).isTrue();
            assertThat(nodeIncarnation.has("more49")).isFalse();
        }
        assertThat(node.setAsideFiles()).anyMatch(name -> name.endsWith(".wal"));
    }

    @Test
    void shouldRefuseCorruptLogWithoutSnapshot() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("more", 50);
        }
        node.removeRaft();
        damageLog();
        assertRefused(node::start, "A node never bootstraps an empty cluster next to data that it cannot read");
    }

    @Test
    void shouldRefuseMemberWithCorruptLogAndReportFileAndOffset() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("more", 50);
        }
        damageLog();
        assertRefused(node::start, ".wal at byte ", "raftkvctl replace node1");
    }

    @Test
    void shouldKeepMemberDataWhenForeignSnapshotsAreCopiedIn() throws Exception {
        StartingNode other = new StartingNode(directory.resolve("other"), "other", "raft.bootstrap=true");
        try (NodeIncarnation nodeIncarnation = other.startInTerm(9)) {
            nodeIncarnation.write("foreign", 9).snapshot();
        }
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("own", 5).snapshot();
        }
        StartingNode.copyOver(other.data.resolve("snapshots"), node.data.resolve("snapshots"));
        try (NodeIncarnation nodeIncarnation = node.startInTerm(2)) {
            assertThat(nodeIncarnation.has("own4")).isTrue();
            assertThat(nodeIncarnation.has("foreign0")).isFalse();
        }
        assertThat(node.setAsideFiles()).contains("snapshots/snapshot-9");
    }

    @Test
    void shouldNotReplayAnotherClustersLogOnImportedSnapshot() throws Exception {
        StartingNode other = new StartingNode(directory.resolve("other"), "other", "raft.bootstrap=true");
        try (NodeIncarnation nodeIncarnation = other.startInTerm(1)) {
            nodeIncarnation.write("foreign", 3).snapshot();
        }
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("own", 5);
        }
        node.removeRaft();
        StartingNode.copyOver(other.data.resolve("snapshots"), node.data.resolve("snapshots"));
        try (NodeIncarnation nodeIncarnation = node.startInTerm(2)) {
            assertThat(nodeIncarnation.has("foreign2")).isTrue();
            assertThat(nodeIncarnation.has("own4")).isFalse();
        }
        assertThat(node.setAsideFiles()).anyMatch(name -> name.endsWith(".wal"));
    }

    @Test
    void shouldStartNewEpochWhenStandaloneNodeEnablesRaft() throws Exception {
        StoredIdentity standalone;
        try (PreparedNode prepared = node.with("raft.enabled", "false").start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 1)) {
            standalone = prepared.identity();
            nodeIncarnation.members("node1=node1:7000").write("key", 3);
        }
        node.with("raft.enabled", "true").with("raft.bootstrap", "false");
        try (PreparedNode prepared = node.start();
                NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 2)) {
            assertThat(prepared.identity().clusterId()).isEqualTo(standalone.clusterId());
            assertThat(prepared.identity().epoch()).isGreaterThan(standalone.epoch());
            // The new epoch continues after one configuration entry and three writes.
            assertThat(prepared.identity().bootstrapIndex()).isEqualTo(4);
            assertThat(nodeIncarnation.has("key2")).isTrue();
        }
    }

    @Test
    void shouldStartNewEpochWhenSingleVoterChangesAddress() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.members("node1=node1:7000").write("key", 3);
        }
        node.with("raft.advertise_addr", "elsewhere:7000");
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.self()).hasToString("elsewhere:7000");
            assertThat(prepared.identity().epoch()).isGreaterThan(1);
        }
    }

    @Test
    void shouldRefuseASoleVotersDataOnlyIfAnotherClusterExpectsThisNode() throws Exception {
        String ownClusterId;
        try (PreparedNode prepared = node.start()) {
            ownClusterId = prepared.identity().clusterId().toString();
        }
        node.with("raft.advertise_addr", "elsewhere:7000").with("raft.join_addr", "node2:8080");

        node.addPeer("http://node2:8080", "node2", UUID.randomUUID().toString(), LISTS_THIS_NODE);
        assertRefused(node::start, "node2 still counts this node as a member", "raftkvctl replace node1");

        node.addPeer("http://node2:8080", "node2", ownClusterId, LISTS_THIS_NODE);
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.identity().epoch()).isGreaterThan(1);
        }
    }

    @Test
    void shouldRefuseAChangedAddressThatOtherVotersDoNotKnow() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.members("node1=node1:7000", "node2=node2:7000");
        }
        assertRefused(node.with("raft.advertise_addr", "elsewhere:7000")::start, "elsewhere:7000", "other voters");
        assertRefused(node.with("raft.enabled", "false")::start, "other voters");
    }

    /** Evidence is a peer's stored report about this node. Here, node2 reports a higher epoch. */
    @Test
    void shouldPersistObservedHigherEpochAndStartNextEpochAboveIt() throws Exception {
        long higherEpoch = 4_000_000_000L;
        try (PreparedNode prepared = node.start()) {
            Path file = node.data.resolve("raft/identity");
            String before = Files.readString(file);
            prepared.identityFile()
                    .saveEvidence(List.of(new FenceEvidence(null, "node2", "http://node2", higherEpoch, 0, false)));
            prepared.identityFile().saveEvidence(List.of());
            assertThat(Files.readString(file))
                    .as("the file is as before once no member has a higher epoch")
                    .isEqualTo(before);
            prepared.identityFile()
                    .saveEvidence(List.of(new FenceEvidence(null, "node2", "http://node2", higherEpoch, 0, false)));
        }
        try (PreparedNode prepared = node.start()) {
            assertThat(prepared.identity().ahead()).containsExactly(new HigherEpochMember("node2", higherEpoch));
        }
        try (PreparedNode prepared =
                node.with("raft.advertise_addr", "elsewhere:7000").start()) {
            assertThat(prepared.identity().epoch()).isEqualTo(higherEpoch + 1);
            assertThat(prepared.identity().ahead()).isEmpty();
        }
    }

    @Test
    void shouldNotOpenAnEpochOnACloneOfARunningSoleVoter() throws Exception {
        String cluster;
        try (PreparedNode prepared = node.start()) {
            cluster = prepared.identity().clusterId().toString();
        }
        node.with("raft.node_id", "clone")
                .with("raft.advertise_addr", "clone:7000")
                .with("raft.join_addr", "node1:8080");

        node.addPeer("http://node1:8080", "node1", cluster, DOES_NOT_LIST_THIS_NODE, "Leader");
        assertRefused(node::start, "node1 is the leader of that cluster", "if this host is a clone");

        node.addPeer("http://node1:8080", "nonvoter", cluster, LISTS_THIS_NODE, "Learner");
        try (PreparedNode moved = node.start()) {
            assertThat(moved.identity().epoch()).isGreaterThan(1);
        }
    }

    @Test
    void shouldRefuseAnIdentityWhoseEvidenceWasEdited() throws Exception {
        try (PreparedNode prepared = node.start()) {
            prepared.identityFile()
                    .saveEvidence(List.of(new FenceEvidence(FenceReason.REMOVED, "node2", "http://node2", 1, 7, true)));
        }
        Path identity = node.data.resolve("raft/identity");
        Files.writeString(
                identity, Files.readString(identity).replace("\"confirmed\" : true", "\"confirmed\" : false"));

        assertRefused(node::start, "raft/ is corrupt", "checksum");
    }

    @Test
    void shouldStayFencedAcrossRestartsOnceSuperseded() throws Exception {
        try (PreparedNode prepared = node.start()) {
            prepared.identityFile()
                    .saveEvidence(
                            List.of(new FenceEvidence(FenceReason.SUPERSEDED, "node2", "http://node2", 9, 0, true)));
        }
        try (PreparedNode prepared =
                node.with("raft.advertise_addr", "elsewhere:7000").start()) {
            assertThat(prepared.identity().fence().epoch()).isEqualTo(9);
            assertThat(prepared.identity().epoch()).isEqualTo(1);
        }
    }

    @Test
    void shouldCompleteStartupThatCrashedBeforeRaftDirectoryWasRenamed() throws Exception {
        try (NodeIncarnation nodeIncarnation = node.startInTerm(1)) {
            nodeIncarnation.write("key", 5).snapshot();
        }
        node.removeLog();
        Files.move(node.data.resolve("raft"), node.data.resolve("raft.preparing"));
        try (NodeIncarnation nodeIncarnation = node.startInTerm(2)) {
            assertThat(nodeIncarnation.has("key4")).isTrue();
        }
        assertThat(node.data.resolve("raft.preparing")).doesNotExist();
    }

    private void damageLog() throws Exception {
        List<Path> segments;
        try (Stream<Path> files = Files.list(node.data)) {
            segments = files.filter(file -> file.toString().endsWith(".wal"))
                    .sorted()
                    .toList();
        }
        try (RandomAccessFile file = new RandomAccessFile(segments.get(0).toFile(), "rw")) {
            file.seek(600);
            file.write(new byte[] {1, 2, 3, 4, 5, 6, 7, 8});
        }
    }

    private static void assertRefused(ThrowingCallable start, String... fragments) {
        assertThatThrownBy(start)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContainingAll(fragments)
                .hasMessageContaining("Remedy: ");
    }
}
