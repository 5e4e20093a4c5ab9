package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Creates a cluster from the .rpm on a Debian host that imitates a minimal Red Hat host. rpm and systemd are real.
 * Scripts replace dnf and the old Java versions, and reject the two uses of systemd-run that SELinux denies.
 */
@Tag("release-platforms")
final class LabRpmHostIT {
    private static final String IMITATE_RED_HAT = """
            set -e
            script() { mkdir -p "${1%/*}" && printf '#!/bin/sh\\n%s\\n' "$2" >"$1" && chmod 755 "$1"; }
            : >/var/lib/dpkg/status
            mv /usr/bin/tar /usr/lib/jvm /opt
            for version in 1.8.0_402 11.0.22; do
                script /usr/lib/jvm/$version/bin/java "echo 'openjdk version \\"$version\\"' >&2"
                echo "JAVA_VERSION=\\"$version\\"" >/usr/lib/jvm/$version/release
            done
            ln -sf /usr/lib/jvm/11.0.22/bin/java /usr/bin/java
            script /opt/dnf '[ -e /opt/online ] || { echo "Error: no repositories"; exit 1; }
                case $* in *java-17-headless*) mv /opt/jvm/* /usr/lib/jvm ;; *) exit 1 ;; esac'
            script /usr/local/bin/systemd-run 'for word; do
                    case $word in --pipe | /var/*) echo "denied: $word" >&2; exit 1 ;; /*) break ;; esac
                done
                exec /usr/bin/systemd-run "$@"'
            """;

    @Test
    void shouldReportMissingProgramsBeforeAnyChangeAndInstallANewerJava(@TempDir Path directory) throws Exception {
        String rpm = Lab.built("raftkv-agent-*.x86_64.rpm").toString();
        String[] create = {"cluster", "create", "node1", "--name=lab", "--access=secured", "--yes", "--package", rpm};
        try (Lab lab = Lab.up(1, LabOption.BARE)) {
            LabOperator operator = new LabOperator(lab, directory, lab.sshConfiguration());
            lab.require("exec", "node1", IMITATE_RED_HAT);

            assertThat(operator.expect(ExitCode.REFUSED, create)).contains("tar is not installed", "dnf install tar");
            lab.require("exec", "node1", "mv /opt/tar /usr/bin");
            assertThat(operator.expect(ExitCode.REFUSED, create)).contains("Java 17 or later is not installed");
            assertThat(lab.file("node1", "/var/lib/raftkvctl")).doesNotExist();

            lab.require("exec", "node1", "mv /opt/dnf /usr/bin");
            assertThat(operator.succeed("cluster", "create", "node1", "--name=lab", "--dry-run", "--package", rpm))
                    .contains("dnf installs Java");
            assertThat(operator.ctl(create).output())
                    .contains("could not install Java", "no repositories", "op resume");
            assertThat(lab.file("node1", "/usr/lib/raftkv-agent")).doesNotExist();
            lab.require("exec", "node1", "touch /opt/online");
            operator.succeed("op", "resume", operator.unfinished(), "--yes");

            operator.succeed("kv", "put", "served", "1");
            operator.succeed("config", "apply", "--set", "cache.max_size=5000", "--confirm=lab");
            lab.require("exec", "node1", "echo RAFTKV_CACHE__MAX_SIZE=plenty >>/etc/raftkv/raftkv.env");
            assertThat(operator.ctl(
                                    "upgrade",
                                    "plan",
                                    "--package",
                                    Lab.built("kvstore").toString())
                            .output())
                    .as("the staged binary validates the service's environment")
                    .contains("plenty");
            assertThat(lab.require("exec", "node1", "ls /run")).doesNotContain("raftkvctl.");
        }
    }
}
