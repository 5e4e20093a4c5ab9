package io.raftkv.ctl.feature.backup;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of a schedule's token, against a closed playground. It needs root: what installs and runs the schedule sees an
 * overlay over {@code /etc}, so that this machine gets no crontab.
 */
final class ScheduleTokenIT {
    private static final String PROGRAM =
            Path.of("target/dist/bin/raftkvctl").toAbsolutePath().toString();
    private static final String WITH_OWN_ETC = """
            set -e
            mkdir -p etc etc.work
            mount -t overlay -o "lowerdir=/etc,upperdir=$PWD/etc,workdir=$PWD/etc.work" overlay /etc
            exec "$@"
            """;

    @TempDir
    private Path home;

    private KillableCtl program;

    @AfterEach
    void stopPlayground() {
        program.ctl("playground", "stop");
    }

    @Test
    void shouldUseDedicatedTokenAndRevokeItWithSchedule() throws Exception {
        program = new KillableCtl(home, new Random());
        program.succeed("playground", "start", "--nodes", "1", "--access", "closed");
        program.succeed("kv", "put", "a", "1");
        program.succeed("repo", "init", home.resolve("repo").toString(), "--name", "main");
        assertThat(program.succeed("backup", "create", "--no-overlap", "--quiet")
                        .err())
                .as("a schedule from the time when the cluster was open")
                .contains("uses the administrator's token", "backup schedule install again");

        CtlRun stranger = program.ctl(
                "backup", "schedule", "install", "--cron", "--user=nobody", "--program=/bin/true", "--dry-run");
        assertThat(stranger.err()).contains("user nobody cannot read", "ca.pem");

        onMachine(install());

        String name = tokens().get(0);
        Path file = home.resolve("etc/raftkvctl/schedules").resolve(name);
        String given = "--token-file=" + file;
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(program.succeed("whoami", given).out()).contains(": backup", "with no expiration");
        for (String crontab : List.of("raftkv-backup-main", "raftkv-drill-main")) {
            assertThat(Files.readString(home.resolve("etc/cron.d").resolve(crontab)))
                    .contains("--token-file /etc/raftkvctl/schedules/" + name);
        }
        program.succeed("kv", "put", "b", "2");
        assertThat(program.succeed("backup", "create", "--incremental", "--no-overlap", given)
                        .err())
                .doesNotContain("administrator");
        assertThat(program.succeed("backup", "drill", "--work-dir", home.toString(), given)
                        .out())
                .contains("2 match the live cluster");
        assertThat(onMachine(install("--dry-run"))).doesNotContain("create the non-expiring token");

        program.succeed("token", "revoke", name, "--yes");
        CtlRun refused = program.ctl("backup", "create", "--no-overlap", given);
        assertThat(refused.code()).isEqualTo(ExitCode.ACCESS_DENIED);
        assertThat(refused.err()).contains("backup schedule install again");
        assertThat(program.ctl("backup", "follow", given).err()).contains("backup schedule install again");
        onMachine(install());
        program.succeed("whoami", given);

        onMachine(List.of("remove", "--cron", "--yes"));

        assertThat(tokens()).isEmpty();
        assertThat(file).doesNotExist();
    }

    private static List<String> install(String... more) {
        List<String> words = new ArrayList<>(List.of("install", "--cron", "--drill", "monthly", "--program", PROGRAM));
        words.addAll(List.of(more));
        return words;
    }

    private List<String> tokens() {
        return program.succeed("token", "list", "-o", "name").outLines().stream()
                .filter(name -> name.startsWith("backup-main@"))
                .toList();
    }

    /** @return what {@code backup schedule} printed */
    private String onMachine(List<String> arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", WITH_OWN_ETC, "own /etc"));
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
