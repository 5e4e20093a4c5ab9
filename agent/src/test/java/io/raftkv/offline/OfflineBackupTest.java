package io.raftkv.offline;

import static io.raftkv.offline.StoppedNodeFixture.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.AgentExitCode;
import io.raftkv.api.Json;
import io.raftkv.backup.BackupExtractor;
import io.raftkv.backup.BackupVerifier;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.disk.LocalDisk;
import io.raftkv.offline.StoppedNodeFixture.CommandOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the offline {@code backup} and {@code snapshot-diff} commands on a stopped node's data directory. */
class OfflineBackupTest {
    @TempDir
    static Path home;

    private static StoppedNodeFixture node;

    @TempDir
    Path temporary;

    @BeforeAll
    static void createStoppedNode() throws Exception {
        node = new StoppedNodeFixture(home.resolve("node1"));
    }

    private VerifiedBackup backUp(Object... arguments) throws IOException {
        Path archive = temporary.resolve("backup.tar.gz");
        Object[] all = new Object[arguments.length + 2];
        all[0] = "backup";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        all[all.length - 1] = archive;
        CommandOutput result = run(all);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return new BackupVerifier(new LocalDisk()).verify(archive, (done, total) -> {});
    }

    /** Extracts the backup and returns the output of the {@code hash} command for the result. */
    private JsonNode restoreAndHash(VerifiedBackup backup) throws IOException {
        Path target = temporary.resolve("restored");
        new BackupExtractor(new LocalDisk(), Optional.empty())
                .extract(RestorePoint.endOf(backup), target, Optional.empty(), (done, total) -> {});
        return Json.mapper().readTree(run("hash", "-o", "json", target).out());
    }

    @Test
    void shouldBackUpEveryStoredWriteAndSayThatTheTailIsUnconfirmed() throws Exception {
        Map<String, String> before = StoppedNodeFixture.fileDigests(node.data);

        VerifiedBackup backup = backUp(node.data);

        assertThat(StoppedNodeFixture.fileDigests(node.data)).isEqualTo(before);
        assertThat(run("backup", "--dry-run", node.data).out()).contains("tail is unconfirmed", "a follower may lag");
        assertThat(backup.manifest().orElseThrow().createdBy())
                .as("the value by which catalogs recognize an unconfirmed tail")
                .isEqualTo("raftkv-agent offline backup");
        assertThat(backup.last().index()).isEqualTo(node.lastIndex);
        assertThat(backup.state().orElseThrow().stateHash()).isEqualTo(node.stateHash);
        assertThat(restoreAndHash(backup).path("state_hash").asText()).isEqualTo(node.stateHash);
    }

    @Test
    void shouldSkipCorruptSnapshotWhenLogCoversIt() throws Exception {
        Path copy = node.copyTo(temporary.resolve("damaged"));
        StoppedNodeFixture.flipBit(node.newestTableOf(copy, node.secondSnapshotIndex), 100);

        VerifiedBackup backup = backUp("--whole-log", copy);

        assertThat(backup.snapshot().orElseThrow().index()).isEqualTo(node.firstSnapshotIndex);
        assertThat(restoreAndHash(backup).path("state_hash").asText()).isEqualTo(node.stateHash);
    }

    @Test
    void shouldRefuseAnOlderSnapshotThatTheLogDoesNotContinue() throws Exception {
        Path copy = node.copyTo(temporary.resolve("damaged"));
        StoppedNodeFixture.flipBit(node.newestTableOf(copy, node.secondSnapshotIndex), 100);
        List<Path> segments = StoppedNodeFixture.segments(copy);
        for (Path segment : segments.subList(0, segments.size() - 1)) {
            Files.delete(segment);
        }

        CommandOutput result = run("backup", "--whole-log", copy, temporary.resolve("backup.tar.gz"));

        assertThat(result.exitCode()).as(result.out()).isEqualTo(AgentExitCode.DAMAGED.value());
        assertThat(result.err()).contains("no intact snapshot that its log continues");
        assertThat(temporary.resolve("backup.tar.gz")).doesNotExist();
    }

    /** The entries before the corruption yield only an outdated state, even if a later snapshot is intact. */
    @Test
    void shouldRefuseADamagedLog() throws Exception {
        Path copy = node.copyTo(temporary.resolve("damaged"));
        StoppedNodeFixture.flipBit(StoppedNodeFixture.segments(copy).get(1), 200);

        CommandOutput result = run("backup", "--whole-log", copy, temporary.resolve("backup.tar.gz"));

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.DAMAGED.value());
        assertThat(result.err()).contains("the log is corrupt", "raftkv-agent offline repair --to DIR");
        assertThat(temporary.resolve("backup.tar.gz")).doesNotExist();
    }

    @Test
    void shouldBuildSnapshotWhenNodeHasNone() throws Exception {
        Path copy = node.copyTo(temporary.resolve("young"));
        new LocalDisk().deleteTree(copy.resolve("snapshots"));
        Path work = java.nio.file.Files.createDirectory(temporary.resolve("work"));

        VerifiedBackup backup = backUp("--work-dir", work, copy);

        assertThat(backup.snapshot().orElseThrow().index()).isEqualTo(node.lastIndex);
        assertThat(backup.snapshot().orElseThrow().members()).hasSize(3);
        assertThat(restoreAndHash(backup).path("state_hash").asText()).isEqualTo(node.stateHash);
        assertThat(work).isEmptyDirectory();
        assertThat(copy.resolve("snapshots")).doesNotExist();
    }

    @Test
    void shouldNotOverwriteExistingArchive() throws Exception {
        backUp(node.data);

        assertThat(run("backup", node.data, temporary.resolve("backup.tar.gz")).exitCode())
                .isEqualTo(AgentExitCode.REFUSED.value());
    }

    @Test
    void shouldCountChangesBetweenSnapshots() throws Exception {
        Path first = node.data.resolve("snapshots/snapshot-" + node.firstSnapshotIndex);

        JsonNode forward = Json.mapper()
                .readTree(run("snapshot-diff", "-o", "json", "--keys", 2, first, node.data)
                        .out());
        CommandOutput reverse = run("snapshot-diff", node.data, first);

        assertThat(forward.path("added").path("keys").asInt()).isEqualTo(20);
        assertThat(forward.path("removed").path("keys").asInt()).isZero();
        assertThat(forward.path("b").path("index").asLong()).isEqualTo(node.secondSnapshotIndex);
        assertThat(forward.path("keys")).hasSize(2);
        assertThat(reverse.out()).contains("removed       20 keys, ").doesNotContain("KEY ");
        assertThat(run("snapshot-diff", first, temporary).exitCode()).isEqualTo(AgentExitCode.NOT_FOUND.value());
    }

    /** The snapshot alone is outdated, but a backup of it would be treated as the newest backup. */
    @Test
    void shouldRefuseANodeWhoseLogIsGone() throws Exception {
        Path copy = node.copyTo(temporary.resolve("without-log"));
        for (Path segment : StoppedNodeFixture.segments(copy)) {
            Files.delete(segment);
        }

        CommandOutput result = run("backup", copy, temporary.resolve("backup.tar.gz"));

        assertThat(result.exitCode()).isEqualTo(AgentExitCode.DAMAGED.value());
        assertThat(result.err()).contains("this node's log is missing");
    }
}
