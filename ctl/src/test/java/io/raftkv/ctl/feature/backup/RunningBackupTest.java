package io.raftkv.ctl.feature.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.storage.DirectoryStorage;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import io.raftkv.disk.LocalDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how other commands behave while a backup holds the repository lock, or after one died with it. */
final class RunningBackupTest {
    @TempDir
    private Path home;

    private FakeCluster cluster;
    private RepositoryLock backupLock;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.of(1);
        cluster.node(1).applied(100);
        Path data = home.resolve("data");
        DataDirectoryFixture.create(data, 60, 100);
        cluster.node(1).backupOf(data, 60);
        run("context", "add", "prod", "--endpoints", cluster.endpoints());
        Path repository = home.resolve("repo");
        run("repo", "init", repository.toString(), "--name", "main");
        backupLock = Repository.open(new DirectoryStorage(new LocalDisk(), repository))
                .lockToAdd("backup create", Optional.of("prod"), ignored -> {});
    }

    @AfterEach
    void stop() throws Exception {
        backupLock.close();
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).environment("RAFTKV_AGENT", "/none").run(arguments);
    }

    @Test
    void shouldNotOverlapPreviousScheduledRun() throws Exception {
        CtlRun overlapping = run("backup", "create", "--no-overlap", "--quiet", "--no-input");

        assertThat(overlapping.code()).as(overlapping.err()).isEqualTo(ExitCode.LOCKED);
        assertThat(overlapping.err()).contains("in use: backup create by ");
        assertThat(run("backup", "create").code())
                .as("a manual backup may overlap, for example before an upgrade")
                .isEqualTo(ExitCode.OK);
        backupLock.close();
        assertThat(run("backup", "create", "--no-overlap").code()).isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldReportBackupInProgress() throws Exception {
        CtlRun status = run("backup", "status");

        assertThat(status.code()).isEqualTo(ExitCode.OK);
        assertThat(status.out())
                .containsPattern("running +backup create by .+ on .+, process "
                        + ProcessHandle.current().pid());
        assertThat(run("backup", "status", "-o", "json").out())
                .contains("\"operation\" : \"backup create\"", "\"pid\"");
        backupLock.close();
        assertThat(run("backup", "status").out()).doesNotContain("running");
    }

    /**
     * Cron emails all output, so a failed job prints exactly one line, including its advice, even if it also removes a
     * stale lock. The backup and the pruning fail because of the running backup, and the test restore because the
     * repository is empty.
     */
    @Test
    void shouldReportAnyFailureOfAScheduledJobInOneLine() throws Exception {
        List<List<String>> runs = List.of(
                List.of("backup", "create", "--no-overlap"),
                List.of("backup", "prune", "--keep-last", "1", "--yes"),
                List.of("backup", "drill", "--work-dir", home.toString()));
        for (List<String> command : runs) {
            Path staleLock = home.resolve("repo/locks/dead.json");
            Files.writeString(staleLock, "{\"operation\":\"backup create\",\"user\":\"eva\",\"host\":\"ops7\"}");
            Files.setLastModifiedTime(staleLock, FileTime.fromMillis(0));
            List<String> arguments = new ArrayList<>(command);
            arguments.addAll(List.of("--quiet", "--no-input"));

            CtlRun run = run(arguments.toArray(String[]::new));

            assertThat(run.code()).as("%s", command).isNotEqualTo(ExitCode.OK);
            assertThat(run.err().lines())
                    .as("%s", command)
                    .hasSize(1)
                    .first()
                    .asString()
                    .startsWith("error: ");
            assertThat(run.out()).isEmpty();
        }
        assertThat(run("backup", "create", "--no-overlap", "-q").err())
                .contains("; try: wait for that operation to finish");
    }

    @Test
    void shouldReportWhenAStaleLockWasLastRefreshed() throws Exception {
        backupLock.close();
        Path staleLock = home.resolve("repo/locks/dead.json");
        Files.writeString(staleLock, "{\"operation\":\"backup follow\",\"user\":\"eva\",\"host\":\"ops7\"}");
        Files.setLastModifiedTime(staleLock, FileTime.fromMillis(System.currentTimeMillis() - 181_000));

        assertThat(run("backup", "status").out())
                .contains("backup follow by eva on ops7, last heard from 3m")
                .doesNotContain("running");
        assertThat(run("backup", "status", "-o", "json").out()).contains("last_seen_millis");
    }
}
