package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests scheduled backups by systemd units on the workstation {@code ops}, and offline backups of a stopped node. */
@Tag("release-hosts")
final class LabBackupIT {
    private static final String REPOSITORY = "/srv/backup";
    private static final String METRICS = "/var/lib/metrics";
    private static final String SERVICE = "raftkv-backup-main.service";

    private static Lab lab;

    @TempDir
    private Path directory;

    private LabOperator operator;

    @BeforeAll
    static void startLab() throws Exception {
        lab = Lab.upCluster(LabOption.WORKSTATION);
        lab.require("exec", "ops", "mkdir " + METRICS + " && raftkvctl repo init " + REPOSITORY + " --name main");
    }

    @AfterAll
    static void stopLab() throws Exception {
        lab.close();
    }

    @BeforeEach
    void write() throws Exception {
        operator = LabOperator.of(lab, directory);
        operator.succeed("kv", "put", "kept", "1");
    }

    @Test
    void shouldBackUpStoppedNodeOverSshAndDrillBackup() throws Exception {
        Path archive = directory.resolve("offline.tar.gz");
        operator.expect(ExitCode.LOCKED, "backup", "create", "--offline", "--node", "node3", archive.toString());
        operator.succeed("node", "stop", "node3", "--yes");
        try {
            operator.succeed("backup", "create", "--offline", "--node", "node3", archive.toString());
        } finally {
            operator.succeed("node", "start", "node3");
        }

        operator.succeed("backup", "verify", archive.toString());
        assertThat(operator.succeed("backup", "drill", archive.toString())).contains("a restore takes");
    }

    @Test
    void shouldBackUpAndDrillByTimers() throws Exception {
        installSchedule("--drill", "monthly", "--keep-last", "3");
        assertThat(asRoot("systemctl list-timers --no-pager")).contains("raftkv-backup-main", "raftkv-drill-main");

        asRoot("systemctl start " + SERVICE + " && systemctl start raftkv-drill-main.service");

        assertThat(asRoot("raftkvctl backup status --max-age 1h --max-drill-age 1h"))
                .contains("last drill");
        assertThat(asRoot("cat " + METRICS + "/*.prom"))
                .contains("raftkv_backup_last_success_timestamp_seconds", "raftkv_backup_last_drill_timestamp_seconds");
    }

    @Test
    void shouldLogBackupFailureToSystemdJournal() throws Exception {
        installSchedule();
        asRoot("mv " + REPOSITORY + " /srv/unmounted");
        try {
            assertThat(lab.run("exec", "ops", "systemctl start " + SERVICE).status())
                    .isNotZero();
        } finally {
            asRoot("mv /srv/unmounted " + REPOSITORY);
        }

        assertThat(asRoot("systemctl show --property=ExecMainStatus --value " + SERVICE)
                        .strip())
                .isEqualTo(String.valueOf(ExitCode.NOT_FOUND.value()));
        assertThat(asRoot("grep last_exit_code{ " + METRICS + "/raftkv_backup_lab_main.prom"))
                .endsWith(" " + ExitCode.NOT_FOUND.value() + "\n");
        assertThat(asRoot("journalctl --no-pager -o cat -t raftkvctl")).contains(REPOSITORY);
        assertThat(asRoot("journalctl --no-pager -o cat -t raftkv-backup")).contains("backup into main failed");
    }

    /** Follows deployment.md as a user with sudo, who must be able to read the backups that root's timer writes. */
    @Test
    void shouldWorkForNonRootUserFromInitialSetup() throws Exception {
        asUser("raftkvctl context add lab --endpoints http://node1:8080,http://node2:8080,http://node3:8080");
        asUser("sudo install -d -o \"$USER\" /backup/raftkv && raftkvctl repo init /backup/raftkv --name first");
        asUser("sudo --preserve-env=HOME raftkvctl backup schedule install --repo first --keep-last 3 --yes");
        asRoot("systemd-tmpfiles --create && systemctl start raftkv-backup-first.service");

        asUser("raftkvctl backup create --repo first --incremental");
        assertThat(asUser("raftkvctl backup status --repo first --max-age 1h")).contains("last verified");
        assertThat(asUser("raftkvctl backup drill --repo first")).contains("a restore takes");
        operator.succeed("kv", "delete", "kept", "--yes");
        assertThat(asUser("raftkvctl restore keys kept --repo first --to-time '5s ago' --yes"))
                .doesNotContain("permission denied");
        assertThat(operator.succeed("kv", "get", "kept")).startsWith("1");
        assertThat(asUser("raftkvctl repo check --repo first")).contains("no problems");
    }

    @Test
    void shouldBackUpContinuouslyAcrossACrashAndReleaseTheLogOnRemoval() throws Exception {
        String service = "raftkv-follow-main.service";
        installSchedule();
        installSchedule("--continuous", "--interval", "1s", "--keep-daily", "7");
        assertThat(asRoot("systemctl list-timers --no-pager")).doesNotContain("raftkv-backup-main");
        awaitEveryChangeBackedUp();

        lab.require("crash", "ops");
        operator.succeed("kv", "put", "during-the-crash", "1");
        lab.require("boot", "ops");
        awaitEveryChangeBackedUp();

        String mainPid = "systemctl show --property=MainPID --value " + service;
        String beforeUpdate = asRoot(mainPid);
        asRoot("dpkg-reconfigure raftkvctl");
        assertThat(asRoot(mainPid)).as("the package restarts the service").isNotEqualTo(beforeUpdate);
        awaitEveryChangeBackedUp();

        asRoot("systemctl stop " + service);
        assertThat(asRoot("systemctl show --property=Result --value " + service))
                .contains("success");
        operator.succeed("kv", "put", "while-stopped", "1");
        Await.that(
                "doctor reports the lag",
                Duration.ofMinutes(3),
                () -> asRoot("raftkvctl doctor || true").contains("continuous backup to main"));
        asRoot("systemctl start " + service);
        awaitEveryChangeBackedUp();

        asRoot("raftkvctl backup schedule remove --repo main --yes");
        assertThat(lab.run("exec", "ops", "systemctl is-active " + service).status())
                .isNotZero();
        assertThat(asRoot("raftkvctl backup release")).doesNotContain("main");
    }

    private static void awaitEveryChangeBackedUp() throws Exception {
        Await.that(
                "every change is backed up",
                Duration.ofMinutes(7),
                () -> asRoot("raftkvctl backup status --repo main").contains("every change is backed up"));
    }

    private static String asUser(String line) throws Exception {
        return lab.require(
                "exec", "lan", "ssh", "-n", "-F", lab.sshConfiguration().toString(), "ops", line);
    }

    private static void installSchedule(String... more) throws Exception {
        asRoot("raftkvctl backup schedule install --repo main --metrics-dir " + METRICS + " " + String.join(" ", more));
    }

    private static String asRoot(String line) throws Exception {
        return lab.require("exec", "ops", line);
    }
}
