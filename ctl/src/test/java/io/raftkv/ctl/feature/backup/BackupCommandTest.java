package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkv.api.ExitCode;
import io.raftkv.api.Json;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code backup} to a file and {@code restore} into one data directory. The source has a snapshot at index 60, a
 * log up to index 100 in term 42, and 9 keys. Entry N has the timestamp 1000 + N milliseconds.
 */
final class BackupCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private Path data;
    private Path archive;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(3);
        data = home.resolve("node2-data");
        archive = home.resolve("backup.tar.gz");
        DataDirectoryFixture.create(data, 60, 100);
        cluster.node(2).backupOf(data, 60);
        for (int number = 1; number <= 3; number++) {
            cluster.node(number).applied(100);
        }
        run(
                "context",
                "add",
                "test",
                "--endpoints",
                cluster.endpoints(),
                "--node",
                "id=node2,http=" + cluster.node(2).url() + ",data_dir=" + data);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        // The data is fake, so no agent binary could rebuild a state from it.
        return CtlRun.with(home).environment("RAFTKV_AGENT", "/none").run(arguments);
    }

    private void damage(Path file, long offset) throws Exception {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int value = bytes.read();
            bytes.seek(offset);
            bytes.write(value ^ 0x40);
        }
    }

    private List<String> dataAndTemporaryDirectories() throws Exception {
        try (Stream<Path> paths = Files.list(home)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches("(node2-data|\\.)(?!local$).*"))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void shouldBackUpFromFollowerAndVerifyArchive() throws Exception {
        CtlRun create = run("backup", "create", archive.toString(), "-o", "json");

        assertThat(create.err()).isEqualTo("Source node2 (follower, lag 0)\n");
        assertThat(create.code()).isEqualTo(ExitCode.OK);
        JsonNode document = Json.mapper().readTree(create.outBytes());
        assertThat(document.path("contents").path("last_index").asLong()).isEqualTo(100);
        assertThat(document.path("contents").path("log_entries").asLong()).isEqualTo(40);
        assertThat(document.path("sha256").asText()).hasSize(64);
        assertThat(run("backup", "verify", archive.toString()).out()).contains("9 keys at index 100");
        assertThat(home).isDirectoryNotContaining("glob:**partial");
    }

    @Test
    void shouldGenerateArchiveNameWhenTargetIsDirectory() {
        CtlRun run = run("backup", "create", "--to", home.toString(), "-o", "name");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(Path.of(run.outLines().get(0)))
                .exists()
                .hasParent(home)
                .asString()
                .contains("raftkv-");
    }

    @Test
    void shouldRequireConfirmationToOverwriteArchive() throws Exception {
        Files.writeString(archive, "old");

        assertThat(run("backup", "create", archive.toString()).code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(archive).hasContent("old");
        assertThat(run("backup", "create", archive.toString(), "--yes", "--quiet")
                        .err())
                .isEmpty();
        assertThat(run("backup", "verify", archive.toString()).code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldExitElevenForADamagedArchive() throws Exception {
        run("backup", "create", archive.toString());
        damage(archive, Files.size(archive) / 2);

        assertThat(run("backup", "verify", archive.toString()).code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run("restore", "run", archive.toString(), "--data-dir", home + "/new", "--yes")
                        .code())
                .isEqualTo(ExitCode.DAMAGED);
        assertThat(home.resolve("new")).doesNotExist();
    }

    @Test
    void shouldRestoreAndSetTheOldDataAside() throws Exception {
        run("backup", "create", archive.toString());
        cluster.close();

        CtlRun run = run("restore", "run", archive.toString(), "--data-dir", data.toString(), "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).startsWith("restored to index 100, ").contains("  set aside  " + data + ".backup.");
        assertThat(run.err())
                .as("the consequences are printed even with --yes")
                .containsSubsequence(
                        "warning: the archive is verified, but the restored keys",
                        "RAFTKV_AGENT is set to /none",
                        "LOST: 0 entries in the log; the existing log ends with entry 100, 1970-01-01T00:00:01.100Z",
                        "KEPT: the state at index 100, ",
                        "✓ unpack");
        assertThat(data.resolve("snapshots/snapshot-60/000012.sst")).hasContent("state at 60");
        assertThat(data.resolve("raft")).doesNotExist();
        List<String> names = dataAndTemporaryDirectories();
        assertThat(names).hasSize(2);
        assertThat(home.resolve(names.get(1)).resolve("raft/identity")).hasContent("of the node");
    }

    @Test
    void shouldRefuseWhileAnAgentUsesTheDirectory() throws Exception {
        run("backup", "create", archive.toString());
        CtlRun whileRunning = run("restore", "run", archive.toString(), "--data-dir", data.toString(), "--yes");
        cluster.close();
        try (FileChannel channel =
                        FileChannel.open(data.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock ignored = channel.lock()) {
            CtlRun locked = run("restore", "run", archive.toString(), "--data-dir", data.toString(), "--yes");

            assertThat(whileRunning.code()).isEqualTo(ExitCode.LOCKED);
            assertThat(whileRunning.err()).contains("node2 is running and uses " + data);
            assertThat(locked.code()).isEqualTo(ExitCode.LOCKED);
        }
        assertThat(data.resolve("raft/identity")).hasContent("of the node");
    }

    @Test
    void shouldReportUnknownBackupOnRestore() {
        CtlRun run = run("restore", "run", "nightly", "--data-dir", home + "/new", "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run.err()).contains("nightly, and its name is not a backup ID", "raftkvctl backup list");
    }

    @Test
    void shouldPlanWithoutChangingAnything() throws Exception {
        run("backup", "create", archive.toString());
        cluster.close();

        CtlRun run = run("restore", "plan", archive.toString(), "--data-dir", data.toString());

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out())
                .startsWith("PLAN  Restore " + data)
                .contains("KEPT: the state at index 100")
                .contains("is still running elsewhere, add --new-cluster-id")
                .contains("move the current data to " + data + ".backup.");
        assertThat(dataAndTemporaryDirectories()).containsExactly("node2-data");
    }

    @Test
    void shouldSuggestDataDirRestoreForUnmanagedCluster() {
        run("backup", "create", archive.toString());

        CtlRun run = run("restore", "run", archive.toString(), "--yes");

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("--data-dir");
    }

    @Test
    void shouldListAndInspectSnapshots() throws Exception {
        String snapshot = data.resolve("snapshots/snapshot-60").toString();

        assertThat(run("snapshot", "list", "-o", "name").outLines()).containsExactly(snapshot);
        assertThat(run("snapshot", "inspect", snapshot).out()).contains("index       60  term 42");
        damage(Path.of(snapshot, "000012.sst"), 3);
        assertThat(run("snapshot", "inspect", snapshot).code()).isEqualTo(ExitCode.DAMAGED);
    }
}
