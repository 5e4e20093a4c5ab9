package io.raftkv.ctl.feature.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.FreePortFinder;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.FakeAgent;
import io.raftkv.ctl.testing.FakeCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the systemd units and crontabs that {@code backup schedule} writes. In loops over both schedulers, the option
 * {@code --no-input} is a placeholder for systemd, which is the default.
 */
final class BackupScheduleCommandTest {
    @TempDir
    private Path home;

    private Path units;
    private Path contexts;
    private String unusedEndpoint;
    private String otherUnusedEndpoint;

    @BeforeEach
    void createRepository() throws IOException {
        List<Integer> ports = FreePortFinder.choose(2);
        unusedEndpoint = "http://localhost:" + ports.get(0);
        otherUnusedEndpoint = "http://localhost:" + ports.get(1);
        units = home.resolve("units");
        contexts = home.resolve("config/raftkvctl/config.yaml");
        run("context", "add", "prod", "--endpoints", unusedEndpoint);
        run("repo", "init", home.resolve("repo").toString(), "--name", "main");
    }

    private CtlRun run(String... arguments) {
        return CtlRun.with(home).run(arguments);
    }

    private CtlRun schedule(String verb, String... more) {
        List<String> arguments = new ArrayList<>(List.of("backup", "schedule", verb, "--dir", units.toString()));
        arguments.addAll(List.of(more));
        return run(arguments.toArray(String[]::new));
    }

    private List<String> unitFileNames() throws IOException {
        try (Stream<Path> files = Files.list(units)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void shouldInstallTimerThatCatchesUpOnMissedRuns() throws Exception {
        assertThat(schedule("install", "--keep-daily", "7", "--at", "*-*-* 03:15")
                        .code())
                .isEqualTo(ExitCode.OK);

        assertThat(unitFileNames())
                .containsExactly(
                        "raftkv-backup-main-failed.service", "raftkv-backup-main.service", "raftkv-backup-main.timer");
        assertThat(Files.readString(units.resolve("raftkv-backup-main.timer")))
                .contains("OnCalendar=*-*-* 03:15\nPersistent=true\n", "FixedRandomDelay=true\n");
        String repo = home.resolve("repo").toString();
        assertThat(Files.readString(units.resolve("raftkv-backup-main.service")))
                .contains("OnFailure=raftkv-backup-main-failed.service\n")
                .endsWith("ExecStart=/usr/bin/raftkvctl backup create --config " + contexts + " --context prod --repo "
                        + repo
                        + " --no-overlap --quiet --no-input\nExecStopPost=/usr/bin/raftkvctl backup prune --config "
                        + contexts
                        + " --context prod --repo " + repo
                        + " --keep-daily 7 --yes --quiet --no-input\n");
        assertThat(schedule("show").out()).contains("OnCalendar=*-*-* 03:15");
    }

    /** Leftover metrics would keep the stale-backup alert firing indefinitely. */
    @Test
    void shouldDeleteMetricsWhenScheduleIsRemoved() throws Exception {
        Path metrics = Files.createDirectories(home.resolve("metrics"));
        String mainHeader = "# Repository main: " + home.resolve("repo") + "\n";
        Files.writeString(metrics.resolve("raftkv_backup_prod_main.prom"), mainHeader);
        Files.writeString(metrics.resolve("raftkv_backup_prod_main_drills.prom"), mainHeader);
        Files.writeString(metrics.resolve("raftkv_backup_prod_other.prom"), "# Repository other: /srv/other\n");
        Files.writeString(metrics.resolve("apt.prom"), mainHeader);
        schedule("install", "--metrics-dir", metrics.toString());

        assertThat(schedule("remove", "--yes").code()).isEqualTo(ExitCode.OK);

        try (Stream<Path> remaining = Files.list(metrics)) {
            assertThat(remaining.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder("raftkv_backup_prod_other.prom", "apt.prom");
        }
    }

    /** The failure unit runs only after a backup fails, so an error in its command would otherwise go unnoticed. */
    @Test
    void shouldReportFailureWithValidLoggerArguments() throws Exception {
        schedule("install");
        String unit = Files.readString(units.resolve("raftkv-backup-main-failed.service"));
        List<String> command =
                new ArrayList<>(List.of(unit.substring(unit.indexOf("ExecStart=") + "ExecStart=".length())
                        .strip()
                        .split(" ")));
        // Not every machine runs syslog. A UDP address removes that dependency, and --no-act prevents any sending.
        command.addAll(1, List.of("--no-act", "--stderr", "--server", "127.0.0.1", "--port", "9", "--udp"));

        Process logger = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(new String(logger.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("backup into main failed, see journalctl -u raftkv-backup-main.service");
        assertThat(logger.waitFor()).isZero();
    }

    @Test
    void shouldScheduleIncrementalBackups() throws Exception {
        assertThat(schedule("install", "--at", "hourly", "--incremental", "--full-every", "1d", "--rate", "20MiB")
                        .code())
                .isEqualTo(ExitCode.OK);

        assertThat(Files.readString(units.resolve("raftkv-backup-main.service")))
                .contains(" --incremental --full-every 1d --rate 20MiB --no-overlap --quiet --no-input\n");
        assertThat(schedule("install", "--full-every", "1d").code()).isEqualTo(ExitCode.USAGE);
        assertThat(schedule("install", "--incremental", "--full-every", "soon").code())
                .isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldWriteCronEntry() throws Exception {
        assertThat(schedule("install", "--cron", "--at", "5 1 * * *", "--user", "backup")
                        .code())
                .isEqualTo(ExitCode.OK);

        assertThat(unitFileNames()).containsExactly("raftkv-backup-main");
        assertThat(Files.readString(units.resolve("raftkv-backup-main")))
                .endsWith("\n5 1 * * * backup (/usr/bin/raftkvctl backup create --config " + contexts
                        + " --context prod --repo " + home.resolve("repo")
                        + " --no-overlap --quiet --no-input) 2>&1 >/dev/null | $LOG\n");
        schedule("install", "--cron", "--keep-last", "3");
        assertThat(Files.readString(units.resolve("raftkv-backup-main")))
                .contains(" --no-input; /usr/bin/raftkvctl backup prune --config " + contexts);
        assertThat(schedule("install", "--cron", "--at", "daily").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldPassOnlyErrorsOfCronJobToSyslog() throws Exception {
        Path program =
                Files.writeString(home.resolve("failing"), "#!/bin/sh\necho result; echo \"$2 failed\" >&2; exit 1\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        schedule("install", "--cron", "--keep-last", "3", "--program", program.toString());
        String job = Files.readString(units.resolve("raftkv-backup-main")).replace("0 4 * * * root ", "");

        Process shell = new ProcessBuilder("sh", "-c", "logger() { sed 's/^/syslog: /'; }\n" + job).start();

        assertThat(shell.getInputStream()).hasContent("syslog: create failed\nsyslog: prune failed\n");
    }

    @Test
    void shouldScheduleDrillsSeparately() throws Exception {
        assertThat(schedule("install", "--drill", "monthly", "--drill-dir", "/srv")
                        .code())
                .isEqualTo(ExitCode.OK);
        schedule("install", "--cron", "--drill", "monthly");

        assertThat(unitFileNames())
                .contains("raftkv-drill-main.timer", "raftkv-backup-main.timer", "raftkv-drill-main");
        assertThat(Files.readString(units.resolve("raftkv-drill-main.timer"))).contains("OnCalendar=*-*-01 04:30\n");
        assertThat(Files.readString(units.resolve("raftkv-drill-main.service")))
                .contains("OnFailure=raftkv-drill-main-failed.service\n")
                .endsWith("ExecStart=/usr/bin/raftkvctl backup drill --work-dir /srv --config " + contexts
                        + " --context prod --repo " + home.resolve("repo") + " --quiet --no-input\n");
        assertThat(Files.readString(units.resolve("raftkv-drill-main"))).contains("\n30 4 1 * * root ");
        assertThat(schedule("install", "--cron", "--drill", "daily").code()).isEqualTo(ExitCode.USAGE);
        assertThat(schedule("show").out()).contains("backup create", "backup drill");
        assertThat(schedule("remove", "--yes").code()).isEqualTo(ExitCode.OK);
        assertThat(schedule("remove", "--cron", "--yes").code()).isEqualTo(ExitCode.OK);
        assertThat(unitFileNames()).isEmpty();
    }

    @Test
    void shouldChangeNothingOnADryRunAndRemoveOnlyItsOwnUnits() throws Exception {
        assertThat(schedule("install", "--dry-run").err()).contains("DRY RUN: nothing changed");
        assertThat(units).doesNotExist();
        assertThat(schedule("remove", "--yes").code()).isEqualTo(ExitCode.NOT_FOUND);
        schedule("install");
        Files.writeString(units.resolve("other.timer"), "of somebody");

        assertThat(schedule("remove").code()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
        assertThat(schedule("remove", "--yes").code()).isEqualTo(ExitCode.OK);

        assertThat(unitFileNames()).containsExactly("other.timer");
        assertThat(schedule("show").code()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void shouldRejectArgumentsWithShellMetacharacters() {
        assertThat(schedule("install", "--program", "/bin/sh;id").code()).isEqualTo(ExitCode.USAGE);
        assertThat(schedule("install", "--at", "daily\nUser=eva").code()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void shouldNotSilentlyReplaceAnotherClustersSchedule() throws Exception {
        schedule("install");
        run("context", "add", "staging", "--endpoints", otherUnusedEndpoint);

        CtlRun install = schedule("install", "--context", "staging");

        assertThat(install.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(install.err()).contains("already backs up context prod into the same repository");
        assertThat(units.resolve("raftkv-backup-main.service")).content().contains("--context prod");
        assertThat(schedule("install", "--context", "prod", "--at", "*-*-* 04:00")
                        .code())
                .as("a context may replace its own schedule")
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void shouldRejectScheduleThatNeverFires() {
        for (String invalid : List.of("70 99 a b c", "30 2 * * *", "2020-01-01", "soon")) {
            assertThat(schedule("install", "--at", invalid).code()).as(invalid).isEqualTo(ExitCode.USAGE);
        }
        for (String invalid :
                List.of("60 2 * * *", "0 24 * * *", "0 0 0 * *", "0 0 * 13 *", "0 0 * * 8", "a b c d e")) {
            assertThat(schedule("install", "--cron", "--at", invalid).code())
                    .as(invalid)
                    .isEqualTo(ExitCode.USAGE);
        }
        assertThat(schedule("install", "--cron", "--at", "*/15 1-5,22 1 jan-Mar mon")
                        .code())
                .isEqualTo(ExitCode.OK);
        assertThat(schedule("install", "--cron", "--program", "/" + "x".repeat(998))
                        .err())
                .contains("cron allows at most 998");
    }

    /** A random delay that is longer than the interval would cause runs to be skipped. */
    @Test
    void shouldNotAddRandomDelayToFrequentSchedules() throws Exception {
        schedule("install", "--at", "*:0/5");
        assertThat(units.resolve("raftkv-backup-main.timer")).content().contains("RandomizedDelaySec=0\n");
        schedule("install", "--at", "hourly");
        assertThat(units.resolve("raftkv-backup-main.timer")).content().contains("RandomizedDelaySec=10m\n");
    }

    /** In European time zones, the change to daylight saving time skips an hour between 01:00 and 04:00. */
    @Test
    void shouldRunByDefaultAtATimeThatExistsEachNight() throws Exception {
        schedule("install");
        schedule("install", "--cron");
        assertThat(units.resolve("raftkv-backup-main.timer")).content().contains("OnCalendar=*-*-* 04:00\n");
        assertThat(units.resolve("raftkv-backup-main")).content().contains("\n0 4 * * * root ");
    }

    /** Uses a dry run, which performs the same checks without installing anything on this machine. */
    @Test
    void shouldRefuseAScheduleThatCannotRunOnThisMachine() throws Exception {
        Path program = Files.writeString(home.resolve("raftkvctl"), "#!/bin/sh\necho no access >&2; exit 19\n");
        String user = System.getProperty("user.name");
        String[] install = {
            "backup",
            "schedule",
            "install",
            "--cron",
            "--accept-incomplete",
            "--dry-run",
            "--user",
            user,
            "--program",
            program.toString()
        };

        assertThat(run(install).code()).isEqualTo(ExitCode.NOT_FOUND);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));

        CtlRun denied = run(install);
        assertThat(denied.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(denied.err()).contains("as user " + user, "exited with code 19: no access");
        List<String> withMetrics = new ArrayList<>(List.of(install));
        withMetrics.addAll(List.of("--metrics-dir", home.resolve("none").toString()));
        assertThat(run(withMetrics.toArray(String[]::new)).err()).contains("none, so no metrics would be written");
        Files.writeString(program, "#!/bin/sh\necho /mnt/backups: permission denied >&2; exit 1\n");
        assertThat(run(install).err()).contains("exited with code 1: /mnt/backups: permission denied");
        for (ExitCode transientError : List.of(ExitCode.NO_LEADER, ExitCode.REFUSED, ExitCode.TIMEOUT)) {
            Files.writeString(program, "#!/bin/sh\nexit " + transientError.value() + "\n");
            assertThat(run(install).code())
                    .as("a transient cluster error does not prevent the installation")
                    .isEqualTo(ExitCode.OK);
        }
    }

    /** An unnamed repository takes its directory's name, and names such as "backups" are common. */
    @Test
    void shouldKeepTheScheduleOfARepositoryWhoseDirectoryHasTheSameName() throws Exception {
        String first = home.resolve("a/backups").toString();
        String second = home.resolve("b/backups").toString();
        run("repo", "init", first);
        run("repo", "init", second);
        for (String scheduler : List.of("--no-input", "--cron")) {
            schedule("install", "--repo", first, scheduler);

            assertThat(schedule("show", "--repo", second, scheduler).code()).isEqualTo(ExitCode.NOT_FOUND);
            CtlRun install = schedule("install", "--repo", second, scheduler);
            assertThat(install.err()).contains(first + " already has the schedule", "remove --repo " + first);
            assertThat(schedule("install", "--repo", second, scheduler).err()).isEmpty();

            assertThat(schedule("show", "--repo", first, scheduler).out())
                    .contains(first)
                    .doesNotContain(second);
            assertThat(schedule("remove", "--repo", second, "--yes", scheduler).code())
                    .isEqualTo(ExitCode.OK);
            assertThat(schedule("show", "--repo", second, scheduler).code()).isEqualTo(ExitCode.NOT_FOUND);
            assertThat(schedule("show", "--repo", first, scheduler).out()).contains(first);
        }
        assertThat(unitFileNames()).contains("raftkv-backup-backups.service", "raftkv-backup-backups");
    }

    /** Otherwise two schedules would run, and one of them would still write to the old location. */
    @Test
    void shouldReplaceTheScheduleOfANamedRepositoryThatHasMoved() throws Exception {
        for (String scheduler : List.of("--no-input", "--cron")) {
            run("repo", "init", home.resolve("first" + scheduler).toString(), "--name", "main");
            schedule("install", "--repo", "main", scheduler);
            Path file = units.resolve(scheduler.equals("--cron") ? "raftkv-backup-main" : "raftkv-backup-main.service");
            // Version 1.0.0 wrote the file without the repository comment.
            Files.writeString(file, Files.readString(file).replaceFirst("# Repository.*\n", ""));
            for (String moved : List.of("second", "main")) {
                Path newLocation = home.resolve("moved" + scheduler).resolve(moved);
                run("repo", "init", newLocation.toString(), "--name", "main");

                assertThat(schedule("install", "--repo", "main", scheduler).code())
                        .isEqualTo(ExitCode.OK);

                assertThat(file).content().contains(" --repo " + newLocation + " ");
            }
        }
        assertThat(unitFileNames())
                .containsExactly(
                        "raftkv-backup-main",
                        "raftkv-backup-main-failed.service",
                        "raftkv-backup-main.service",
                        "raftkv-backup-main.timer");
    }

    @Test
    void shouldFindScheduleByPathAfterTheRepositorysNameIsLost() throws Exception {
        String repo = home.resolve("repo").toString();
        schedule("install", "--repo", "main");
        Files.delete(contexts);

        assertThat(schedule("show", "--repo", repo).out()).contains("raftkv-backup-main.timer");
        assertThat(schedule("remove", "--repo", repo, "--yes").code()).isEqualTo(ExitCode.OK);
        assertThat(unitFileNames()).isEmpty();
    }

    /** An operator who is told that no schedule exists would install a second one. */
    @Test
    void shouldPointToScheduleInstalledWithOtherScheduler() {
        String repo = home.resolve("repo").toString();
        assertThat(schedule("show").err()).contains("raftkvctl backup schedule install --repo main");
        schedule("install", "--cron");

        assertThat(schedule("show").err()).contains("raftkvctl backup schedule show --repo main --cron");
        assertThat(schedule("remove", "--yes").err()).contains("schedule remove --repo main --cron");
        assertThat(schedule("remove", "--yes", "--cron").code()).isEqualTo(ExitCode.OK);
        schedule("install");
        assertThat(schedule("show", "--cron", "--repo", repo).err())
                .endsWith("schedule show --repo main --dir " + units + "\n");
    }

    /** The failure unit of repository "main" has the name that the backup service of "main-failed" would get. */
    @Test
    void shouldNotConfuseFailureUnitWithAnotherRepositorysBackupUnit() throws Exception {
        String other = home.resolve("main-failed").toString();
        run("repo", "init", other);
        schedule("install", "--repo", "main");

        schedule("install", "--repo", other);

        assertThat(units.resolve("raftkv-backup-main-failed.service")).content().contains("/usr/bin/logger");
        assertThat(schedule("show", "--repo", other).out()).contains(" --repo " + other + " ");
    }

    /**
     * A scheduled run has a different home directory, environment and working directory, so the unit must contain the
     * endpoints and the absolute paths of the credentials.
     */
    @Test
    void shouldIncludeEndpointsAndCredentialsInScheduledCommand() throws Exception {
        Path token = Files.writeString(home.resolve("token"), "opens-it");
        Path caFile = Files.writeString(home.resolve("ca.pem"), "");
        run("context", "remove", "prod");

        assertThat(schedule("install").code()).isEqualTo(ExitCode.OK);

        assertThat(serviceUnit())
                .contains(" --endpoints http://localhost:8080 --repo ")
                .doesNotContain("--context");
        schedule("remove", "--yes");
        CtlRun install = CtlRun.with(home)
                .environment("RAFTKVCTL_TOKEN_FILE", token.toString())
                .run(
                        "backup",
                        "schedule",
                        "install",
                        "--dir",
                        units.toString(),
                        "--endpoints",
                        "node1,https://node2:8443",
                        "--ca",
                        Path.of("").toAbsolutePath().relativize(caFile).toString());
        assertThat(install.code()).as(install.err()).isEqualTo(ExitCode.OK);
        assertThat(serviceUnit())
                .contains(
                        " --endpoints http://node1:8080,https://node2:8443 --repo ",
                        " --token-file " + token + " --ca " + caFile + " --no-overlap");
    }

    @Test
    void shouldOmitOptionsThatContextAlreadyProvides() throws Exception {
        Path token = Files.writeString(home.resolve("token"), "opens-it");
        run("context", "add", "prod", "--replace", "--endpoints", unusedEndpoint, "--token-file", token + "");

        schedule("install", "--context", "prod", "--endpoints", otherUnusedEndpoint);

        assertThat(serviceUnit())
                .contains(" --context prod --endpoints " + otherUnusedEndpoint + " --repo ")
                .doesNotContain("--token-file");
    }

    @Test
    void shouldFallBackToOperatorTokenAndWarnWhenItsRoleIsUnknown() throws Exception {
        try (FakeCluster cluster = FakeCluster.of(1)) {
            FakeAgent agent = cluster.node(1);
            Path token = Files.writeString(home.resolve("token"), "opens-it");
            run("context", "add", "prod", "--replace", "--endpoints", agent.url(), "--token-file", token + "");
            agent.failNext(ErrorCode.INTERNAL);

            CtlRun plan = run(
                    "backup",
                    "schedule",
                    "install",
                    "--cron",
                    "--accept-incomplete",
                    "--program",
                    "/bin/true",
                    "--dry-run");

            assertThat(plan.code()).as(plan.err()).isEqualTo(ExitCode.OK);
            assertThat(plan.out()).doesNotContain("token");
            assertThat(plan.err()).contains("the schedule uses your token");
        }
    }

    @Test
    void shouldRejectScheduleThatCannotAuthenticate() {
        CtlRun secret = CtlRun.with(home)
                .environment("RAFTKVCTL_TOKEN", "opens-it")
                .run("backup", "schedule", "install", "--dir", units.toString());

        assertThat(secret.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(secret.err()).contains("--token-file").doesNotContain("opens-it");
        assertThat(schedule("install", "--token-file", "/none").code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(schedule("install", "--repo", home.resolve("unmounted").toString())
                        .code())
                .isEqualTo(ExitCode.NOT_FOUND);
        assertThat(units).doesNotExist();
    }

    @Test
    void shouldPassKeyFileForEncryptedRepository() throws Exception {
        String encrypted = home.resolve("encrypted").toString();
        String key = home.resolve("key").toString();
        run("repo", "init", encrypted, "--encrypt", "--key-file", key);

        assertThat(schedule("install", "--repo", encrypted).code()).isEqualTo(ExitCode.KEY_NEEDED);
        assertThat(schedule("install", "--repo", encrypted, "--key-file", key).code())
                .isEqualTo(ExitCode.OK);

        assertThat(Files.readString(units.resolve("raftkv-backup-encrypted.service")))
                .contains(" --key-file " + key);
    }

    private String serviceUnit() throws IOException {
        return Files.readString(units.resolve("raftkv-backup-main.service"));
    }

    @Test
    void shouldReplaceTheTimerWithAContinuousServiceAndBack() throws Exception {
        schedule("install");

        assertThat(schedule("install", "--continuous", "--interval", "30s", "--keep-daily", "7")
                        .code())
                .isEqualTo(ExitCode.OK);
        assertThat(unitFileNames()).containsExactly("raftkv-follow-main.service");
        assertThat(schedule("show").out())
                .contains("Restart=always", " backup follow ", " --interval 30s --keep-daily 7 --quiet");

        schedule("install");
        assertThat(unitFileNames()).contains("raftkv-backup-main.timer").doesNotContain("raftkv-follow-main.service");
        assertThat(schedule("install", "--continuous", "--cron").code()).isEqualTo(ExitCode.USAGE);
        assertThat(schedule("install", "--interval", "5s").code()).isEqualTo(ExitCode.USAGE);
    }
}
