package io.raftkv.node.bootstrap;

import static io.raftkv.node.bootstrap.StartingNode.LISTS_THIS_NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.api.cluster.InitStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests when {@code raftkvctl cluster init} may bootstrap a cluster from {@code raft.initial_members}. The node under
 * test is the first of two listed members. Unless a test changes it, the second reports that it is empty.
 */
final class ClusterInitializerTest {
    private static final boolean WITH_RESTORED_FLAG = true;
    private static final boolean WITHOUT_FLAG = false;
    private static final boolean EMPTY = true;
    private static final boolean HAS_DATA = false;
    private static final String SECOND = "http://node2:8080";
    private static final List<String> MEMBERS = List.of("http://node1:8080", SECOND);

    private StartingNode node;

    @BeforeEach
    void configureFirstMember(@TempDir Path directory) throws IOException {
        node = new StartingNode(directory.resolve("data"), "node1")
                .with("raft.initial_members", "node1:8080,node2:8080");
        secondReports(SECOND, MEMBERS, EMPTY);
    }

    @Test
    void shouldBootstrapOnceEveryMemberIsEmptyAndThenResume() throws Exception {
        UUID cluster = initialize(WITHOUT_FLAG).clusterId();

        try (PreparedNode restarted = node.start()) {
            restarted.wal().wal().close();
            assertThat(restarted.identity().clusterId()).isEqualTo(cluster);
        }
    }

    @Test
    void shouldNotTreatAnUnreachableMemberAsEmpty() {
        node.initStatuses.clear();
        assertRefused(WITHOUT_FLAG, "has not confirmed that it is empty");
    }

    @Test
    void shouldIgnoreTheBootstrapSettingOnAnEmptyDisk() {
        node.with("raft.bootstrap", "true").initStatuses.clear();
        assertRefused(WITHOUT_FLAG, "has not confirmed");
    }

    @Test
    void shouldRefuseIfAMemberHasDataOrACluster() {
        secondReports(SECOND, MEMBERS, HAS_DATA);
        assertRefused(WITHOUT_FLAG, "node2 is not empty");
        // A node that already belongs to a cluster returns no status.
        node.initStatuses.put(SECOND, Optional.empty());
        assertRefused(WITHOUT_FLAG, "already a member");
    }

    @Test
    void shouldRefuseIfAnUnlistedMemberSurvives() {
        node.with("raft.join_addr", "node4:8080").addPeer("http://node4:8080", "node4", "7f3a", LISTS_THIS_NODE);
        assertRefused(WITHOUT_FLAG, "node4 still counts this node as a member");
    }

    @Test
    void shouldRefuseIfTheListsDifferOrANameLeadsToAnotherNode() {
        secondReports(SECOND, List.of(SECOND, MEMBERS.get(0)), EMPTY);
        assertRefused(WITHOUT_FLAG, "different raft.initial_members");
        secondReports(MEMBERS.get(0), MEMBERS, EMPTY);
        assertRefused(WITHOUT_FLAG, "does not advertise that address");
    }

    @Test
    void shouldBootstrapOnlyOnTheFirstMember() {
        node.with("raft.initial_members", "node2:8080,node1:8080");
        assertRefused(WITHOUT_FLAG, "only the first initial member");
    }

    @Test
    void shouldNotStartEmptyIfRestoredDataIsExpected() {
        assertRefused(WITH_RESTORED_FLAG, "has no restored data");
    }

    @Test
    void shouldStartFromExistingDataOnlyOnRequest() throws Exception {
        StoredIdentity original = initialize(WITHOUT_FLAG);
        node.removeRaft();
        assertRefused(WITHOUT_FLAG, "cluster init --restored");

        StoredIdentity restored = initialize(WITH_RESTORED_FLAG);

        assertThat(restored.clusterId()).isEqualTo(original.clusterId());
        assertThat(restored.epoch()).isGreaterThan(original.epoch());
    }

    private void secondReports(String url, List<String> members, boolean empty) {
        node.initStatuses.put(SECOND, Optional.of(new InitStatus("node2", url, members, null, 0, empty)));
    }

    private void assertRefused(boolean restored, String reason) {
        assertThatThrownBy(() -> initialize(restored)).hasMessageContaining(reason);
        assertThat(node.data.resolve("raft")).doesNotExist();
    }

    /** Starts the node with one pending request. A refusal aborts the startup, which would otherwise keep waiting. */
    private StoredIdentity initialize(boolean restored) throws Exception {
        node.waitListener = new StartupWaitListener() {
            private CompletableFuture<InitStatus> response = new CompletableFuture<>();

            @Override
            public void onInitializable(InitService service) {
                response = service.initialize(restored);
            }

            @Override
            public void onWaiting(StartupWaitState state, String reason) {
                response.getNow(null);
            }
        };
        try (PreparedNode prepared = node.start()) {
            prepared.wal().wal().close();
            return prepared.identity();
        }
    }
}
