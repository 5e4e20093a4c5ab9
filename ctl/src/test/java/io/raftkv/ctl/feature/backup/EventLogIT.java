package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.testing.UnresponsiveAgentDiagnostics;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the replicated event log keeps the record of a mass deletion across a restore and the loss of every node.
 * The nodes' local histories cannot supply it, because they are lost with the data directories.
 */
@ExtendWith(UnresponsiveAgentDiagnostics.class)
final class EventLogIT {
    private static final String DELETION = "anonymous at 127.0.0.1 deleted 200 keys";

    @TempDir
    private Path home;

    private FollowedPlayground cluster;

    @BeforeEach
    void startCluster() throws IOException {
        cluster = new FollowedPlayground(home);
        cluster.run("repo", "init", home + "/backups", "--name", "main");
        changeKeys("\"op\":\"put\",\"value\":\"paid\"");
    }

    @AfterEach
    void stopCluster() throws Exception {
        cluster.close();
    }

    @Test
    @Tag("release-processes")
    void shouldKeepTheRecordOfTheDeletionThatARestoreReverts() {
        cluster.run("backup", "create");
        deleteKeys();

        cluster.run("restore", "run", "latest", "--yes");

        assertThat(cluster.run("kv", "list", "-o", "name").outLines()).hasSize(200);
        assertThat(timeline())
                .containsSubsequence(
                        DELETION, "restore run latest (operation ", "), completed", "the cluster was restored")
                .doesNotContain("records may be missing", "every node was down", "the record");
        assertThat(cluster.run("audit", "list", "--cluster").out()).containsOnlyOnce("deleted_keys=200");
    }

    @Test
    @Tag("weekly-processes")
    void shouldKeepTheRecordAfterEveryNodeIsReplacedAndAfterATotalLoss() throws Exception {
        deleteKeys();
        for (String node : cluster.urls().keySet()) {
            cluster.run("node", "stop", node, "--yes");
            cluster.run("replace", node, "--yes");
            cluster.run("wait", "--for=healthy");
        }
        assertThat(timeline())
                .containsOnlyOnce(DELETION)
                .containsPattern("node2 was stopped during 'node stop node2'|node stop node2; stopped node2")
                .contains("node1, node2, node3: audit trail missing");
        assertThat(cluster.json("timeline").findValuesAsText("level"))
                .as(timeline())
                .doesNotContain("failure");

        cluster.run("backup", "create");
        cluster.destroy();
        cluster.run("restore", "run", "latest", "--yes");

        assertThat(timeline())
                .containsSubsequence(
                        DELETION, "every node was down", "the cluster was restored", "records may be missing");
    }

    private void deleteKeys() {
        changeKeys("\"op\":\"delete\"");
    }

    private void changeKeys(String operation) {
        try (AgentClient client = cluster.connect()) {
            client.batch(IntStream.range(0, 200)
                    .mapToObj(key -> "{" + operation + ",\"key\":\"orders/" + key + "\"}")
                    .collect(Collectors.joining(",", "{\"operations\":[", "]}"))
                    .getBytes(StandardCharsets.UTF_8));
        }
    }

    private String timeline() {
        return cluster.run("timeline").out().replaceAll("\\s+", " ");
    }
}
