package io.raftkv.ctl.feature.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.DataDirectoryFixture;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code backup schedule install --copy-to}, which copies each backup to a second, off-site repository. */
final class CopyToOptionTest {
    @TempDir
    private Path home;

    private Path units;
    private Path second;
    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        units = Files.createDirectory(home.resolve("units"));
        second = home.resolve("second");
        cluster = FakeCluster.of(1);
        cluster.node(1).applied(100);
        DataDirectoryFixture.create(home.resolve("data"), 60, 100);
        String node = "id=node1,http=" + cluster.node(1).url() + ",data_dir=" + home.resolve("data");
        run("context", "add", "prod", "--endpoints", cluster.endpoints(), "--node", node);
        run("repo", "init", home.resolve("repo").toString(), "--name", "main");
        run("repo", "init", second.toString(), "--name", "offsite");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home)
                .environment("RAFTKV_AGENT", "/none")
                .environment("SYSTEMD_UNIT_PATH", units + ":")
                .run(arguments);
    }

    private CtlRun schedule(String verb, String... more) {
        List<String> arguments =
                new ArrayList<>(List.of("backup", "schedule", verb, "--repo", "main", "--dir", units.toString()));
        arguments.addAll(List.of(more));
        return run(arguments.toArray(String[]::new));
    }

    private String file(String name) throws IOException {
        return Files.readString(units.resolve(name));
    }

    @Test
    void shouldCopyAfterEachBackupInSeparateService() throws Exception {
        CtlRun install =
                schedule("install", "--copy-to", "offsite", "--keep-daily", "7", "--metrics-dir", home.toString());

        assertThat(install.code()).as(install.err()).isEqualTo(ExitCode.OK);
        String start = "=-/bin/systemctl start --no-block raftkv-copy-main.service\n";
        assertThat(file("raftkv-backup-main.service"))
                .contains("--keep-daily 7 --yes --quiet --no-input\nExecStopPost" + start);
        assertThat(file("raftkv-backup-main-failed.service"))
                .as("a failed prune skips the commands after it, so the failure unit starts the copy too")
                .contains("ExecStartPre" + start);
        String config = " --config " + home.resolve("config/raftkvctl/config.yaml") + " --context prod --repo ";
        assertThat(file("raftkv-copy-main.service"))
                .endsWith("ExecStart=/usr/bin/raftkvctl backup copy" + config + home.resolve("repo") + " --to " + second
                        + " --metrics-dir " + home
                        + " --quiet --no-input\nExecStopPost=/usr/bin/raftkvctl backup prune" + config + second
                        + " --keep-daily 7 --yes --quiet --no-input\n");
        assertThat(units.resolve("raftkv-copy-main.timer")).doesNotExist();
        assertThat(schedule("show").out()).contains("backup copy", "raftkv-copy-main-failed.service");

        assertThat(schedule("install").code()).isEqualTo(ExitCode.OK);

        assertThat(units.resolve("raftkv-copy-main.service")).doesNotExist();
        assertThat(file("raftkv-backup-main.service")).doesNotContain("raftkv-copy");
        schedule("install", "--copy-to", second.toString());
        assertThat(schedule("remove", "--yes").code()).isEqualTo(ExitCode.OK);
        assertThat(units).isEmptyDirectory();
    }

    /** All commands are on one line, because cron cannot start a job when another job ends. */
    @Test
    void shouldCopyWithCronToo() throws Exception {
        assertThat(schedule("install", "--cron", "--copy-to", "offsite", "--keep-last", "3")
                        .code())
                .isEqualTo(ExitCode.OK);

        assertThat(file("raftkv-backup-main").lines().filter(line -> line.startsWith("0 4")))
                .singleElement()
                .asString()
                .matches(
                        ".* backup create .*; .* backup prune .* --repo \\S+/repo .*; .* backup copy .*; .* backup prune"
                                + " .* --repo \\S+/second .*");
    }

    @Test
    void shouldRejectUnusableCopyDestination() {
        Path key = home.resolve("key");
        run("repo", "init", home.resolve("locked").toString(), "--encrypt", "--key-file", key.toString());

        assertThat(schedule("install", "--copy-to", home.resolve("locked").toString())
                        .code())
                .isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(schedule("install", "--copy-to", "main").code()).isEqualTo(ExitCode.USAGE);
        assertThat(schedule("install", "--copy-to", home.resolve("none").toString())
                        .code())
                .isEqualTo(ExitCode.NOT_FOUND);
        assertThat(units).isEmptyDirectory();
    }

    @Test
    void shouldMonitorBothRepositoriesIndependently() throws Exception {
        cluster.node(1).backupOf(home.resolve("data"), 60);
        String id = run("backup", "create", "--repo", "main", "-o", "name")
                .outLines()
                .get(0);
        schedule("install", "--copy-to", "offsite");
        String[] status = {"backup", "status", "--repo", "main", "--max-age", "1h"};

        CtlRun missing = run(status);

        assertThat(missing.code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(missing.out())
                .contains("copied to       offsite, never  TOO OLD")
                .contains("ago  " + id + "\n");
        assertThat(run("doctor").out())
                .contains("the newest verified backup in offsite is missing", "backup copy --repo main --to offsite")
                .doesNotContain("backup in main");
        String[] copy = {"backup", "copy", "--repo", "main", "--to", "offsite", "--metrics-dir", home.toString()};
        assertThat(run(copy).code()).isEqualTo(ExitCode.OK);
        assertThat(run(status).code()).isEqualTo(ExitCode.OK);
        String labels = "{cluster=\"prod\",repo=\"offsite\",kind=";
        Path metrics = home.resolve("raftkv_backup_prod_offsite.prom");
        assertThat(metrics)
                .content()
                .contains(
                        "raftkv_backup_last_verified_timestamp_seconds" + labels + "\"full\"}",
                        "raftkv_backup_last_exit_code" + labels + "\"copy\"} 0\n");

        Files.move(second, home.resolve("unmounted"));

        assertThat(run(copy).code()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(metrics)
                .content()
                .contains(
                        "raftkv_backup_last_verified_timestamp_seconds" + labels + "\"full\"}",
                        "raftkv_backup_last_exit_code" + labels + "\"copy\"} 4\n",
                        "raftkv_backup_failures_total" + labels + "\"copy\"} 1\n");
        assertThat(run(status).out()).contains("offsite, unknown: ", "ago  " + id + "\n");
        assertThat(run(status).code()).isEqualTo(ExitCode.UNHEALTHY);
        assertThat(run("backup", "status", "--repo", "main").code()).isEqualTo(ExitCode.OK);
    }

    /** On hardened machines, only root can read schedules. A directory simulates the unreadable unit file. */
    @Test
    void shouldShowStatusWhenSchedulesAreUnreadable() throws Exception {
        Files.createDirectory(units.resolve("raftkv-backup-main.service"));

        CtlRun status = run("backup", "status", "--repo", "main");

        assertThat(status.code()).as(status.err()).isEqualTo(ExitCode.OK);
    }

    /** A percent sign is special to both systemd and cron, and the other characters are special to cron's shell. */
    @Test
    void shouldPreserveSpecialCharactersInPaths() throws Exception {
        String specialPath = home.resolve("it's 50% & \"more\" $HOME?").toString();
        assertThat(run("repo", "init", specialPath, "--name", "odd").code()).isEqualTo(ExitCode.OK);

        String[] install = {
            "backup",
            "schedule",
            "install",
            "--repo",
            "odd",
            "--program",
            "/bin/echo",
            "--dir",
            units.toString(),
            "--cron"
        };
        assertThat(run(install).code()).isEqualTo(ExitCode.OK);
        assertThat(run(Arrays.copyOf(install, install.length - 1)).code()).isEqualTo(ExitCode.OK);

        assertThat(file("raftkv-backup-odd.service"))
                .contains(" --repo \"" + home + "/it's 50%% & \\\"more\\\" $$HOME?\" --no-overlap");
        String line = file("raftkv-backup-odd")
                .lines()
                .filter(each -> each.startsWith("0 4"))
                .findFirst()
                .orElseThrow();
        // Like cron, removes the time, the user and the backslash before a percent sign.
        String command = line.replace("0 4 * * * root ", "").replace("\\%", "%").replace(" >/dev/null | $LOG", "");
        Process shell = new ProcessBuilder("sh", "-c", command).start();
        assertThat(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains(" --repo " + specialPath + " --no-overlap");
    }
}
