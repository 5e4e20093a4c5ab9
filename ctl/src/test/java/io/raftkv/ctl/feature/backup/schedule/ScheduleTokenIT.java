package io.raftkv.ctl.feature.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.testing.CtlRun;
import io.raftkv.ctl.testing.KillableCtl;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the lifecycle of a backup schedule's dedicated token on a secured cluster. The test needs root, because it
 * installs the schedule under an overlay of {@code /etc}, so that this machine gets no crontab.
 */
@Tag("release-processes")
final class ScheduleTokenIT {
    private static final String PROGRAM =
            Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString();
    private static final String OVERLAY_ETC = """
            set -e
            mkdir -p etc etc.work
            mount -t overlay -o "lowerdir=/etc,upperdir=$PWD/etc,workdir=$PWD/etc.work" overlay /etc
            exec "$@"
            """;

    @TempDir
    private Path home;

    private KillableCtl ctl;

    @AfterEach
    void stopPlayground() {
        ctl.ctl("playground", "stop");
    }

    @Test
    void shouldUseDedicatedTokenAndRevokeItWithSchedule() throws Exception {
        ctl = new KillableCtl(home, new Random());
        ctl.succeed("playground", "start", "--nodes", "1", "--access", "secured");
        ctl.succeed("kv", "put", "a", "1");
        ctl.succeed("repo", "init", home.resolve("repo").toString(), "--name", "main");
        assertThat(ctl.succeed("backup", "create", "--no-overlap", "--quiet").err())
                .as("a schedule that was installed before the cluster was secured")
                .contains("uses the administrator's token", "backup schedule install again");

        CtlRun asNobody =
                ctl.ctl("backup", "schedule", "install", "--cron", "--user=nobody", "--program=/bin/true", "--dry-run");
        assertThat(asNobody.err()).contains("user nobody cannot read", "ca.pem");

        runScheduleCommand(install());

        String name = tokens().get(0);
        Path file = home.resolve("etc/raftkvctl/schedules").resolve(name);
        String tokenOption = "--token-file=" + file;
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(ctl.succeed("whoami", tokenOption).out()).contains(": backup", "with no expiration");
        for (String crontab : List.of("raftkv-backup-main", "raftkv-drill-main")) {
            assertThat(Files.readString(home.resolve("etc/cron.d").resolve(crontab)))
                    .contains("--token-file /etc/raftkvctl/schedules/" + name);
        }
        ctl.succeed("kv", "put", "b", "2");
        assertThat(ctl.succeed("backup", "create", "--incremental", "--no-overlap", tokenOption)
                        .err())
                .doesNotContain("administrator");
        assertThat(ctl.succeed("backup", "drill", "--work-dir", home.toString(), tokenOption)
                        .out())
                .contains("2 match the live cluster");
        assertThat(runScheduleCommand(install("--dry-run"))).doesNotContain("create the non-expiring token");

        ctl.succeed("token", "revoke", name, "--yes");
        CtlRun refused = ctl.ctl("backup", "create", "--no-overlap", tokenOption);
        assertThat(refused.code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(refused.err()).contains("backup schedule install again");
        assertThat(ctl.ctl("backup", "follow", tokenOption).err()).contains("backup schedule install again");
        runScheduleCommand(install());
        ctl.succeed("whoami", tokenOption);

        runScheduleCommand(List.of("remove", "--cron", "--yes"));

        assertThat(tokens()).isEmpty();
        assertThat(file).doesNotExist();
    }

    private static List<String> install(String... more) {
        List<String> words = new ArrayList<>(
                List.of("install", "--cron", "--accept-incomplete", "--drill", "monthly", "--program", PROGRAM));
        words.addAll(List.of(more));
        return words;
    }

    private List<String> tokens() {
        return ctl.succeed("token", "list", "-o", "name").outLines().stream()
                .filter(name -> name.startsWith("backup-main@"))
                .toList();
    }

    /** Runs {@code backup schedule} under the overlay, and returns its output. */
    private String runScheduleCommand(List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", OVERLAY_ETC, "own /etc"));
        command.addAll(List.of(PROGRAM, "backup", "schedule"));
        command.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put("XDG_CONFIG_HOME", home.resolve("config").toString());
        builder.environment().put("RAFTKVCTL_TIMEOUT", "3m");
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", arguments, output).isZero();
        return output;
    }
}
