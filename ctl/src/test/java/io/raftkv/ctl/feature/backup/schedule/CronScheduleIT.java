package io.raftkv.ctl.feature.backup.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.KillableCtl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs schedules under a real cron daemon, in a mount namespace whose only Java is in {@code JAVA_HOME}. */
@Tag("release-processes")
final class CronScheduleIT {

    /** The arguments are the distribution, the Java runtime and the packaged crontab. */
    private static final String SCRIPT = """
            set -eu
            PATH=$PATH:/usr/sbin
            umask 002
            mkdir etc etc.work sbin sbin.work jdk 'portable archive'
            mount -t overlay -o "lowerdir=/etc,upperdir=$PWD/etc,workdir=$PWD/etc.work" overlay /etc
            mount -t overlay -o "lowerdir=/usr/sbin,upperdir=$PWD/sbin,workdir=$PWD/sbin.work" overlay /usr/sbin
            mount --bind "$1" 'portable archive'
            mount --bind "$2" jdk
            for hidden in /etc/cron.d /run /var/spool/cron /usr/lib/jvm; do mount -t tmpfs -o mode=755 hidden $hidden; done
            rm -f /etc/crontab /usr/sbin/sendmail
            printf '#!/bin/sh\\ncat >"%s/mail.$$"\\n' "$PWD" >/usr/sbin/sendmail
            chmod 755 /usr/sbin/sendmail
            export JAVA_HOME=$PWD/jdk

            for repository in main broken; do
                'portable archive/bin/raftkvctl' backup schedule install --cron --at '* * * * *' --keep-last 2 --repo $repository
            done
            mv broken unmounted

            # The example is edited as its comments say, and runs every minute.
            sed -E -e "s|^PATH=(.*)|PATH=$PWD/portable archive/bin:\\1\\nJAVA_HOME=$JAVA_HOME\\nXDG_CONFIG_HOME=$PWD/config\\nHOME=$PWD|" \\
                -e "s|^[0-9]+ 4 [*] [*] . |* * * * * |" -e "/create/s|/backup/raftkv|$PWD/example|" \\
                -e "/prune/s|/backup/raftkv|$PWD/pruned|" "$3" >/etc/cron.d/example
            chmod 644 /etc/cron.d/example
            mount -t tmpfs hidden ~root # The jobs write their audit log there.
            exec "$(command -v cron || command -v crond)" -f
            """;

    @TempDir
    private Path home;

    @Test
    void shouldBeSilentOnSuccessAndMailAFailure() throws Exception {
        KillableCtl ctl = new KillableCtl(home, new Random(1));
        ctl.succeed("playground", "start", "--nodes", "1");
        for (String name : List.of("main", "broken", "example", "pruned")) {
            ctl.succeed("repo", "init", home.resolve(name).toString(), "--name", name);
        }
        Process cron = startCron();
        try {
            Await.that(
                    "cron has run the jobs",
                    Duration.ofMinutes(4),
                    () -> !cron.isAlive()
                            || (!mails().isEmpty() && cron.children().findAny().isEmpty()));

            assertThat(cron.isAlive()).as(Files.readString(home.resolve("log"))).isTrue();
            assertThat(mails()).allMatch(mail -> mail.contains("error: ") && mail.contains("/broken"));
            for (String repository : List.of("main", "example")) {
                assertThat(ctl.succeed("backup", "list", "--repo", repository, "-o", "name")
                                .outLines())
                        .as(repository)
                        .isNotEmpty();
            }
        } finally {
            cron.descendants().forEach(ProcessHandle::destroyForcibly);
            cron.destroyForcibly().waitFor();
            ctl.ctl("playground", "stop");
        }
    }

    private Process startCron() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        "unshare",
                        "--mount",
                        "sh",
                        "-c",
                        SCRIPT,
                        "cron",
                        Path.of("target/dist").toAbsolutePath().toString(),
                        System.getProperty("java.home"),
                        Path.of("../packaging/packages/ctl/crontab")
                                .toAbsolutePath()
                                .toString())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV") || name.startsWith("XDG_"));
        builder.environment().put("HOME", home.toString());
        builder.environment().put("XDG_CONFIG_HOME", home.resolve("config").toString());
        return builder.start();
    }

    private List<String> mails() throws IOException {
        List<String> mails = new ArrayList<>();
        for (String name : home.toFile().list((directory, file) -> file.startsWith("mail."))) {
            mails.add(Files.readString(home.resolve(name)));
        }
        return mails;
    }
}
