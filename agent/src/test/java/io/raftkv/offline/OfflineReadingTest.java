package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.disk.LocalDisk;
import io.raftkv.node.bootstrap.NodeIncarnation;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the output of {@code inspect}, {@code hash} and {@code diff} for stopped nodes, and that read-only commands
 * modify no files. The node has written 20 keys, a snapshot, 20 more keys, another snapshot, and 5 more keys.
 */
class OfflineReadingTest {
    @TempDir
    static Path home;

    private static StoppedNodeFixture node;

    @TempDir
    Path temporary;

    @BeforeAll
    static void createStoppedNode() throws Exception {
        node = new StoppedNodeFixture(home.resolve("node1"));
    }

    @Test
    void shouldNotModifyFilesInReadOnlyCommands() throws IOException {
        Map<String, String> before = StoppedNodeFixture.fileDigests(node.data);

        assertThat(run("inspect", node.data).exitCode()).isZero();
        assertThat(run("check", node.data).exitCode()).isZero();
        assertThat(run("hash", "--work-dir", temporary, node.data).exitCode()).isZero();
        assertThat(run("recover", "--dry-run", node.data).exitCode()).isZero();

        assertThat(StoppedNodeFixture.fileDigests(node.data)).isEqualTo(before);
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void shouldReportIdentityAndContentsOfStoppedNode() throws IOException {
        JsonNode report = json(run("inspect", "-o", "json", node.data));

        assertThat(report.path("node_id").asText()).isEqualTo("node1");
        assertThat(report.path("epoch").asLong()).isEqualTo(1);
        assertThat(report.path("starts").asLong()).isEqualTo(1);
        assertThat(report.path("start").asText()).isEqualTo("ok");
        assertThat(report.path("wal").path("first_index").asLong()).isEqualTo(1);
        assertThat(report.path("wal").path("last_index").asLong()).isEqualTo(node.lastIndex);
        assertThat(report.path("wal").path("segments").asInt()).isGreaterThan(2);
        assertThat(report.path("wal").path("verdict").asText()).isEqualTo("whole");
        assertThat(report.path("state").path("key_count").asLong()).isEqualTo(45);
        assertThat(report.path("members").findValuesAsText("address"))
                .containsExactly("node1:7000", "node2:7000", "node3:7000");
        assertThat(report.path("snapshots").findValuesAsText("index"))
                .containsExactly("" + node.secondSnapshotIndex, "" + node.firstSnapshotIndex);
        assertThat(report.path("snapshots").get(0).path("chosen").asBoolean()).isTrue();
        assertThat(run("inspect", node.data).out()).contains("node1 at node1:7000", "this node", "45 keys");
    }

    @Test
    void shouldReportTornTailWithoutRepairingIt() throws IOException {
        Path torn = tornCopy();
        Map<String, String> before = StoppedNodeFixture.fileDigests(torn);

        CommandOutput result = run("inspect", torn);

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("torn tail", "never acknowledged");
        assertThat(StoppedNodeFixture.fileDigests(torn)).isEqualTo(before);
    }

    private Path tornCopy() throws IOException {
        Path torn = node.copyTo(temporary.resolve("torn"));
        Path last = StoppedNodeFixture.segments(torn)
                .get(StoppedNodeFixture.segments(torn).size() - 1);
        long end = Files.size(last);
        StoppedNodeFixture.flipBit(last, end - 8);
        return torn;
    }

    @Test
    void shouldRebuildTheStateThatTheNodeHad() throws IOException {
        JsonNode atLastIndex = json(run("hash", "-o", "json", node.data));
        JsonNode atFirstSnapshot = json(run("hash", "-o", "json", "--at-index", node.firstSnapshotIndex, node.data));
        JsonNode betweenSnapshots =
                json(run("hash", "-o", "json", "--at-index", node.firstSnapshotIndex + 1, node.data));

        assertThat(atLastIndex.path("state_hash").asText()).isEqualTo(node.stateHash);
        assertThat(atLastIndex.path("index").asLong()).isEqualTo(node.lastIndex);
        assertThat(atLastIndex.path("replayed_from").asLong()).isEqualTo(node.secondSnapshotIndex);
        assertThat(atLastIndex.path("committed").asLong()).isEqualTo(node.secondSnapshotIndex);
        assertThat(atFirstSnapshot.path("key_count").asLong()).isEqualTo(20);
        assertThat(betweenSnapshots.path("key_count").asLong()).isEqualTo(21);
    }

    @Test
    void shouldRebuildTheSameStateFromTheBeginningOfTheLogAsFromASnapshot() throws IOException {
        Path copy = node.copyTo(temporary.resolve("copy"));
        new LocalDisk().deleteTree(copy.resolve("snapshots"));

        JsonNode replayed = json(run("hash", "-o", "json", copy));

        assertThat(replayed.path("replayed_from").asLong()).isZero();
        assertThat(replayed.path("state_hash").asText()).isEqualTo(node.stateHash);
    }

    @Test
    void shouldReportAvailableIndexRange() {
        CommandOutput result = run("hash", "--at-index", node.lastIndex + 1, node.data);

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.NOT_FOUND.value());
        assertThat(result.err()).contains("one of: 0 to " + node.lastIndex + System.lineSeparator());
    }

    @Test
    void shouldCompareMembersAtLastCommonIndex() throws Exception {
        Path ahead = node.copyTo(temporary.resolve("ahead"));
        writeThreeKeys(ahead, "more");

        CommandOutput result = run("diff", "-o", "json", node.data, ahead);

        assertThat(result.exitCode()).isZero();
        assertThat(json(result).path("same").asBoolean()).isTrue();
        assertThat(json(result).path("index").asLong()).isEqualTo(node.lastIndex);
        assertThat(json(result).path("b").path("reaches").asLong()).isEqualTo(node.lastIndex + 3);
    }

    @Test
    void shouldNameTheFirstKeysThatDiffer() throws Exception {
        Path one = node.copyTo(temporary.resolve("one"));
        Path other = node.copyTo(temporary.resolve("other"));
        writeThreeKeys(one, "mine");
        writeThreeKeys(other, "yours");

        CommandOutput result = run("diff", "--limit", 4, one, other);

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.DIFFERENT.value());
        assertThat(result.out())
                .contains("DIFFERENT: 6 keys", "mine0", "mine1", "mine2", "yours0", "only_a", "only_b")
                .contains("and 2 more")
                .doesNotContain("yours1");
    }

    @Test
    void shouldNotCompareMembersOfDifferentClusters() throws Exception {
        Path otherCluster = temporary.resolve("other-cluster");
        try (NodeIncarnation nodeIncarnation = StoppedNodeFixture.node(otherCluster)
                .with("raft.bootstrap", "true")
                .startInTerm(1)) {
            nodeIncarnation.write("a", 1);
        }

        assertThat(run("diff", node.data, otherCluster).exitCode()).isEqualTo(AgentExitCode.REFUSED.value());
    }

    @Test
    void shouldRejectMissingEmptyOrLockedDataDirectory() throws Exception {
        assertThat(run("inspect", temporary.resolve("nowhere")).exitCode()).isEqualTo(AgentExitCode.NOT_FOUND.value());
        assertThat(run("inspect", temporary).exitCode()).isEqualTo(AgentExitCode.NOT_FOUND.value());
        assertThat(run("inspect", Files.createFile(temporary.resolve("file"))).exitCode())
                .isEqualTo(AgentExitCode.NOT_FOUND.value());
        assertThat(run("inspect").exitCode()).isEqualTo(AgentExitCode.USAGE.value());
        assertThat(temporary.resolve("nowhere")).doesNotExist();

        Path locked = node.copyTo(temporary.resolve("used"));
        try (NodeIncarnation nodeIncarnation =
                StoppedNodeFixture.node(locked).startInTerm(StoppedNodeFixture.TERM + 1)) {
            assertThat(nodeIncarnation.appliedIndex()).isPositive();
            for (String command : new String[] {"inspect", "check", "hash", "recover"}) {
                CommandOutput result = run(command, locked);
                assertThat(result.exitCode()).as(command).isEqualTo(AgentExitCode.IN_USE.value());
                assertThat(result.err()).contains("in use by another process");
            }
        }
    }

    private static void writeThreeKeys(Path data, String name) throws Exception {
        try (NodeIncarnation nodeIncarnation = StoppedNodeFixture.node(data).startInTerm(StoppedNodeFixture.TERM + 1)) {
            nodeIncarnation.write(name, 3);
        }
    }

    private static JsonNode json(CommandOutput result) throws IOException {
        return Json.mapper().readTree(result.out());
    }
}
