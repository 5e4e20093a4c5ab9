package io.raftkv.node.bootstrap;

import static io.raftkv.node.bootstrap.StartingNode.DOES_NOT_LIST_THIS_NODE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupSource;
import io.raftkv.backup.BackupStart;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.BackupWriter;
import io.raftkv.backup.RestorePoint;
import io.raftkv.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores a backup while its source cluster is still running. The restored node may bootstrap only if the restore gave
 * it a new cluster ID.
 */
class RestoreAsNewClusterTest {
    private static final UUID NEW_CLUSTER_ID = UUID.fromString("00000000-0000-4000-8000-000000000002");

    @TempDir
    Path home;

    private String clusterId;
    private Map<String, String> content;
    private RestorePoint point;

    @BeforeEach
    void backUp() throws Exception {
        Path data = home.resolve("node1");
        Path archive = home.resolve("backup.tar.gz");
        PreparedNode prepared =
                new StartingNode(data, "node1").with("raft.bootstrap", "true").start();
        clusterId = prepared.identity().clusterId().toString();
        try (NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 3)) {
            nodeIncarnation.members("node1=node1:7000", "node2=node2:7000").write("a", 10);
            Path snapshot = nodeIncarnation.snapshot().directory();
            nodeIncarnation.write("b", 10).members("node1=node1:7000", "node2=node2:7000", "node3=node3:7000");
            content = nodeIncarnation.content();
            BackupSource source = new BackupSource(
                    new BackupStart.Snapshot(snapshot),
                    data,
                    new ArchivedStateSummary(nodeIncarnation.appliedIndex(), 20, nodeIncarnation.stateHash()),
                    "test",
                    null,
                    null,
                    null);
            new BackupWriter(new LocalDisk(), Clock.systemUTC()).write(source, archive, BackupProgressListener.NONE);
        }
        point = RestorePoint.endOf(new BackupVerifier(new LocalDisk()).verify(archive, BackupProgressListener.NONE));
    }

    private StartingNode restoreNode(Optional<UUID> newClusterId) throws IOException {
        Path data = home.resolve("restored");
        new BackupExtractor(new LocalDisk(), Optional.empty())
                .extract(point, data, newClusterId, BackupProgressListener.NONE);
        StartingNode node = new StartingNode(data, "dr1").with("raft.bootstrap", "true");
        node.addPeer("http://node1:8000", "node1", clusterId, DOES_NOT_LIST_THIS_NODE);
        node.addPeer("http://node2:8000", "node2", clusterId, DOES_NOT_LIST_THIS_NODE);
        node.addPeer("http://node3:8080", "node3", clusterId, DOES_NOT_LIST_THIS_NODE);
        return node;
    }

    @Test
    void shouldBootstrapSeparateClusterWithAllData() throws Exception {
        StartingNode node = restoreNode(Optional.of(NEW_CLUSTER_ID));
        PreparedNode prepared = node.start();
        assertThat(node.sentHellos).isEmpty();
        assertThat(prepared.identity().clusterId()).isEqualTo(NEW_CLUSTER_ID);
        try (NodeIncarnation nodeIncarnation = new NodeIncarnation(prepared, 4)) {
            assertThat(nodeIncarnation.content()).isEqualTo(content);
        }
    }

    @Test
    void shouldNotBootstrapSecondClusterWithSameId() throws Exception {
        StartingNode node = restoreNode(Optional.empty());
        assertThatThrownBy(node::start).isInstanceOf(StartRefusedException.class);
        assertThat(node.joins).isNotEmpty();
    }
}
