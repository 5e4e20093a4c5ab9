package io.raftkv.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupFileEntry;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.BackupProgressListener;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestorePointSearch;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.StreamedBackup;
import io.raftkv.it.cluster.TestCluster;
import io.raftkv.it.cluster.TestNode;
import io.raftkv.it.cluster.TestResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that an incremental backup restores on top of its parent, and that a node rejects the request if it cannot
 * continue from the parent.
 */
@Tag("weekly-processes")
final class IncrementalBackupStreamIT {
    @RegisterExtension
    final TestCluster cluster = new TestCluster();

    private TestNode node;

    private void write(String name, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            assertThat(node.put(name + i, "x".repeat(2000)).status()).isLessThan(300);
        }
    }

    private BackupManifest backUp(String query, Path archive) throws IOException {
        assertThat(StreamedBackup.of(node, query).readTo(archive, 1, () -> {})).isTrue();
        return new BackupVerifier(new LocalDisk())
                .verify(archive, BackupProgressListener.NONE)
                .manifest()
                .orElseThrow();
    }

    private static String incrementalQuery(BackupManifest parent, long epoch, long term) {
        return "?parent=b-1&cluster_id=" + parent.clusterId() + "&epoch=" + epoch + "&after_term=" + term
                + "&after_index=" + parent.last().index();
    }

    private static String incrementalQuery(BackupManifest parent) {
        return incrementalQuery(parent, parent.epoch(), parent.last().term());
    }

    @Test
    void shouldServeIncrementalBackupWhileLogIsRetained() throws Exception {
        cluster.configureNewNodes(configured -> {
            configured.set("wal.segment_size", "64KiB").set("wal.compaction_margin", "0");
            // The hashes are compared across requests, so the node must not write its own events in between.
            configured.setEnvironment("JAVA_OPTS", TestNode.JAVA_OPTS + " -Draftkv.eventLogMillis=86400000");
        });
        node = cluster.single();
        write("a", 20);
        Path first = cluster.home().resolve("first.tar.gz");
        BackupManifest parent = backUp("", first);
        write("b", 20);
        Path second = cluster.home().resolve("second.tar.gz");
        BackupManifest child = backUp(incrementalQuery(parent), second);
        assertThat(child.follows()).isEqualTo(parent.last());
        assertThat(child.files()).allMatch(BackupFileEntry::isSegment);
        JsonNode currentHash = node.json("/admin/hash");
        assertThat(child.stateHash()).isEqualTo(currentHash.path("state_hash").asText());
        assertThat(child.keyCount()).isEqualTo(40);

        TestNode restored = cluster.newNode("restored");
        RestorePoint end = new RestorePointSearch(new LocalDisk(), Optional.empty())
                .find(List.of(first, second), RestoreTarget.LATEST, BackupProgressListener.NONE);
        new BackupExtractor(new LocalDisk(), Optional.empty())
                .extract(end, restored.data(), Optional.empty(), BackupProgressListener.NONE);
        assertThat(restored.offline("hash").text()).contains(child.stateHash());

        BackupManifest all = backUp("?from=oldest", cluster.home().resolve("all.tar.gz"));
        assertThat(all.follows().index()).isZero();
        assertThat(all.stateHash()).isEqualTo(child.stateHash());

        requireRefused(
                incrementalQuery(parent, parent.epoch() + 1, parent.last().term()), "epoch");
        requireRefused(incrementalQuery(parent, parent.epoch(), parent.last().term() + 1), "has term");
        // Two snapshots let the node delete the log segments that follow the parent.
        write("c", 100);
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        write("d", 100);
        assertThat(node.post("/admin/snapshot", "").status()).isEqualTo(200);
        requireRefused(incrementalQuery(parent), "wal.backup_max_size");
        write("e", 100);
        BackupManifest past = backUp("?from=oldest", cluster.home().resolve("past.tar.gz"));
        assertThat(past.hasSnapshot()).isTrue();
        assertThat(past.last().index() - past.follows().index()).isGreaterThanOrEqualTo(100);
    }

    private void requireRefused(String query, String reason) throws IOException {
        TestResponse response = node.get("/admin/backup" + query);
        assertThat(response.status()).isEqualTo(409);
        assertThat(response.text()).contains("NO_CONTINUATION").contains(reason).contains("Create a full backup");
    }
}
