package io.raftkv.ctl.feature.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@code raftkvctl restore run} accepts the archives that the original runbook's backup scripts create. The
 * scripts run verbatim, except that paths are relocated and commands that need a server are stubbed.
 */
final class RunbookArchivesTest {
    private static final String SNAPSHOT_AND_LOG_SCRIPT = """
            BACKUP_DIR="/backup/raftkv/$(date +%Y%m%d-%H%M%S)"
            DATA_DIR="/var/lib/raftkv"

            # Create backup directory
            mkdir -p $BACKUP_DIR

            # Trigger snapshot
            curl -X POST http://localhost:8080/admin/snapshot \\
              -H "Authorization: Bearer $TOKEN"

            # Wait for snapshot to complete
            sleep 5

            # Copy snapshots
            cp -r $DATA_DIR/snapshots $BACKUP_DIR/

            # Copy WAL (optional, for point-in-time recovery)
            cp $DATA_DIR/*.wal $BACKUP_DIR/ 2>/dev/null || true

            # Compress
            tar -czf $BACKUP_DIR.tar.gz -C $(dirname $BACKUP_DIR) $(basename $BACKUP_DIR)
            rm -rf $BACKUP_DIR
            """;

    private static final String DATA_DIRECTORY_SCRIPT = """
            # Stop service
            sudo systemctl stop raftkv

            # Backup entire data directory
            tar -czf /backup/raftkv-full-$(date +%Y%m%d).tar.gz /var/lib/raftkv

            # Restart service
            sudo systemctl start raftkv
            """;

    /** The original script only copies the directory. The {@code tar} command is added here. */
    private static final String CLUSTER_SCRIPT = """
            # Copy snapshots
            scp -r $FOLLOWER:/var/lib/raftkv/snapshots /backup/
            tar -czf /backup/snapshots.tar.gz -C /backup snapshots
            """;

    private static final String COMMAND_STUBS = """
            set -e
            curl() { :; }
            sudo() { :; }
            sleep() { :; }
            scp() { cp -r "${2#*:}" "$3"; }
            """;

    @TempDir
    private Path root;

    @BeforeEach
    void createDataDirectory() throws IOException {
        // The snapshot is at index 60, and the log ends at index 100.
        DataDirectoryFixture.create(root.resolve("var/lib/raftkv"), 60, 100);
        Files.createDirectories(root.resolve("backup"));
    }

    /** Runs the script and returns the single archive that it creates. */
    private Path backUp(String script) throws Exception {
        String relocated = script.replace("/backup", root + "/backup").replace("/var/lib", root + "/var/lib");
        Process bash = new ProcessBuilder("bash", "-c", COMMAND_STUBS + relocated)
                .redirectErrorStream(true)
                .start();
        String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).as(output).isZero();
        try (Stream<Path> files = Files.walk(root.resolve("backup"))) {
            List<Path> archives =
                    files.filter(file -> file.toString().endsWith(".tar.gz")).toList();
            assertThat(archives).hasSize(1);
            return archives.get(0);
        }
    }

    private void assertRestores(Path archive, long lastIndex) throws IOException {
        Path data = root.resolve("restored");
        CtlRun run = CtlRun.with(root.resolve("home"))
                .environment("RAFTKV_AGENT", "/none")
                .run("restore", "run", archive.toString(), "--data-dir", data.toString(), "--yes");
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).startsWith("restored to index " + lastIndex + ", ");
        assertThat(data.resolve("snapshots/snapshot-60/000012.sst")).hasContent("state at 60");
        assertThat(data.resolve("raft"))
                .as("the original node's identity is not restored")
                .doesNotExist();
    }

    @Test
    void shouldRestoreACopyOfTheSnapshotAndTheLog() throws Exception {
        assertRestores(backUp(SNAPSHOT_AND_LOG_SCRIPT), 100);
    }

    @Test
    void shouldRestoreACopyOfTheWholeDataDirectory() throws Exception {
        assertRestores(backUp(DATA_DIRECTORY_SCRIPT), 100);
    }

    @Test
    void shouldRestoreTheSnapshotsThatAClusterBackupCopies() throws Exception {
        assertRestores(backUp(CLUSTER_SCRIPT), 60);
    }

    @Test
    void shouldSuggestTarWhenGivenDirectory() throws Exception {
        backUp(CLUSTER_SCRIPT);
        CtlRun run = CtlRun.with(root.resolve("home"))
                .environment("RAFTKV_AGENT", "/none")
                .run("restore", "run", root + "/backup/snapshots", "--data-dir", root + "/restored", "--yes");
        assertThat(run.code()).as(run.err()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run.err()).contains("is a directory").contains("tar -czf");
    }
}
