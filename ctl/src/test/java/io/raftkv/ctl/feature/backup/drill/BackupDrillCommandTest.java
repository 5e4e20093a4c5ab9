package io.raftkv.ctl.feature.backup.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how {@code backup drill}, a test restore, handles each outcome of the agent, which is a shell script here. Exit
 * code 11 means corrupt data. {@link BackupDrillIT} uses real agents.
 */
final class BackupDrillCommandTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private Path work;
    private Path agent;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
        work = Files.createDirectory(home.resolve("work"));
        agent = home.resolve("agent");
        Path data = home.resolve("data");
        DataDirectoryFixture.create(data, 60, 60);
        cluster.node(1).backupOf(data, 60);
        cluster.node(1).applied(60);
        String node = "id=node1,http=" + cluster.node(1).url() + ",data_dir=" + data;
        run("context", "add", "test", "--endpoints", cluster.endpoints(), "--node", node);
        run("repo", "init", home.resolve("repo").toString(), "--name", "main");
        setAgentScript("exit 1");
        assertThat(run("backup", "create").code()).isEqualTo(ExitCode.OK);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).environment("RAFTKV_AGENT", agent.toString()).run(arguments);
    }

    private CtlRun drill(String... more) {
        return run(Stream.concat(Stream.of("backup", "drill", "--work-dir", work.toString()), Stream.of(more))
                .toArray(String[]::new));
    }

    private void setAgentScript(String script) throws IOException {
        Files.writeString(agent, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(agent, PosixFilePermissions.fromString("rwx------"));
    }

    private String showLatestBackup() {
        return run("backup", "show", "latest").out();
    }

    @Test
    void shouldRecordFailedDrill() throws Exception {
        setAgentScript("echo 'raftkv-agent: its keys are others' >&2; exit 11");

        CtlRun run = drill("--quiet", "--metrics-dir", home.toString());

        assertThat(run.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.err()).contains("its keys are others");
        assertThat(run.out()).isEmpty();
        assertThat(showLatestBackup()).contains("FAILED", "restored into an agent: its keys are others");
        assertThat(home.resolve("raftkv_backup_test_main_drill.prom"))
                .content()
                .contains("raftkv_backup_last_exit_code{cluster=\"test\",repo=\"main\",kind=\"drill\"} 11\n");
        assertThat(home.resolve("raftkv_backup_test_main.prom")).doesNotExist();
        assertThat(work).isEmptyDirectory();
        CtlRun status = run("backup", "status", "--max-drill-age", "35d");
        assertThat(status.code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(status.out()).contains("failed drill", "its keys are others");
    }

    /** A full disk under node_exporter must not turn "cannot be restored" into "no space left". */
    @Test
    void shouldKeepDrillExitCodeWhenMetricsCannotBeWritten() throws Exception {
        setAgentScript("echo 'raftkv-agent: its keys are others' >&2; exit 11");
        Path none = home.resolve("none");

        CtlRun run = drill("--metrics-dir", none.toString());

        assertThat(run.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run.err())
                .contains("its keys are others")
                .contains("warning: --metrics-dir: the metrics were not written: " + none);
    }

    @Test
    void shouldRecordNoResultWhenAgentIsKilled() throws Exception {
        setAgentScript("kill -9 $$");

        assertThat(drill().code()).isNotIn(ExitCode.OK, ExitCode.DAMAGED);

        assertThat(showLatestBackup()).contains("drill       never");
        assertThat(work).isEmptyDirectory();
    }

    /** The manifest of the fixture's snapshot lists 7 keys. */
    @Test
    void shouldDetectKeyCountMismatchWithManifest() throws Exception {
        setAgentScript("echo '{\"kind\":\"StateHash\",\"index\":60,\"key_count\":6,\"state_hash\":\"x\",\"new\":1}'");

        CtlRun run = drill();

        assertThat(run.code()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run.err()).contains("the restore produced 6 instead of 7");
    }

    @Test
    void shouldSelectNewestUsableBackup() throws Exception {
        String first = run("backup", "list", "-o", "name").outLines().get(0);
        run("backup", "create");
        String second = run("backup", "list", "-o", "name").outLines().get(0);
        damage(home.resolve("repo").resolve(second + ".tar.gz"));
        assertThat(run("backup", "verify", second).code()).isEqualTo(ExitCode.DAMAGED);

        CtlRun run = drill("--dry-run");

        assertThat(run.code()).isEqualTo(ExitCode.OK);
        assertThat(run.out()).contains("Test backup " + first);
        assertThat(run.err()).contains(second + " is corrupt", "DRY RUN: nothing changed");
        assertThat(drill("latest", "--dry-run").code())
                .as("a requested backup is never substituted")
                .isEqualTo(ExitCode.DAMAGED);
        assertThat(work).isEmptyDirectory();
        assertThat(drill(second).code()).isEqualTo(ExitCode.DAMAGED);
    }

    private static void damage(Path file) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(bytes.length() / 2);
            int value = bytes.read();
            bytes.seek(bytes.length() / 2);
            bytes.write(value ^ 0x40);
        }
    }

    @Test
    void shouldRejectInvalidArguments() {
        assertThat(drill("--sample", "-1").code()).isEqualTo(ExitCode.USAGE);
        assertThat(drill("b-20200101T000000Z").code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(drill(home.resolve("none.tar.gz").toString()).code()).isNotEqualTo(ExitCode.OK);
        assertThat(run("backup", "drill", "--work-dir", home + "/none").code()).isEqualTo(ExitCode.NOT_FOUND);
    }

    /** Otherwise, the next incremental backup would be based on it, and could not be restored either. */
    @Test
    void shouldNotUseBackupThatFailedDrillAsParent() throws Exception {
        String id = run("backup", "list", "-o", "name").outLines().get(0);
        damage(home.resolve("repo").resolve(id + ".tar.gz"));

        assertThat(drill().code()).isEqualTo(ExitCode.DAMAGED);

        assertThat(run("backup", "status", "--max-age", "1h").code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(run("backup", "create", "--incremental", "--dry-run").out())
                .contains("a full backup: " + id + " is corrupt");
    }
}
