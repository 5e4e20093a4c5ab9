package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests package upgrades, rollbacks and configuration changes on real hosts, as a user with sudo. */
@Tag("release-hosts")
final class LabUpgradeIT {
    private static final String VERSION = "dpkg-query -W -f '${Version}' raftkv-agent";

    private static Lab lab;

    @TempDir
    private Path directory;

    private LabOperator operator;

    @BeforeAll
    static void startLab() throws Exception {
        lab = Lab.upCluster();
    }

    @AfterAll
    static void stopLab() throws Exception {
        lab.close();
    }

    @BeforeEach
    void addContext() throws Exception {
        operator = LabOperator.of(lab, directory);
        operator.succeed("kv", "put", "kept", "1");
    }

    @Test
    void shouldUpgradePackageOnEachNodeAndRollBack() throws Exception {
        String before = onEach(VERSION);
        lab.require("exec", "node2", "apt-mark hold raftkv-agent"); // prevents unattended upgrades

        lab.require("exec", "node3", "rm -r /usr/share/doc/raftkv-agent"); // as on minimal images
        String next = Lab.nextAgentPackage(directory).toString();
        assertThat(operator.succeed("upgrade", "plan", "--package", next))
                .contains("node2: the hold on raftkv-agent is lifted");

        operator.succeed("upgrade", "run", "--package", next, "--no-backup", "--yes");
        assertThat(onEach("systemctl show --property=LimitNPROC --value raftkv"))
                .isEqualTo("4000 4000 4000");
        assertThat(onEach(VERSION))
                .isEqualTo((before + " ").replace(" ", "+next ").strip());
        assertThat(operator.succeed("kv", "get", "kept")).startsWith("1");

        operator.succeed("upgrade", "rollback", "--yes");
        assertThat(onEach(VERSION)).isEqualTo(before);
        assertThat(onEach("systemctl show --property=LimitNPROC --value raftkv"))
                .doesNotContain("4000");
        assertThat(lab.require("exec", "node2", "apt-mark showhold")).isEqualTo("raftkv-agent\n");
        assertThat(operator.succeed("kv", "get", "kept")).startsWith("1");
        operator.awaitHealthy();
    }

    @Test
    void shouldRejectUnusablePackageBeforeStoppingAnyNode() throws Exception {
        String processes = onEach("systemctl show --property=MainPID --value raftkv");

        assertUpgradeRefused(built("raftkvctl_*_all.deb"), "does not contain raftkv-agent");
        assertUpgradeRefused(built("raftkv-agent_*_arm64.deb"), "was not built for");
        assertUpgradeRefused(built("raftkv-agent-*.x86_64.rpm"), "the agent was installed from a .deb");
        byte[] whole = Files.readAllBytes(Path.of(built("raftkv-agent_*_amd64.deb")));
        Path half = Files.write(directory.resolve("half.deb"), Arrays.copyOf(whole, whole.length / 2));
        assertUpgradeRefused(half.toString(), "half.deb cannot be unpacked");

        assertThat(onEach("systemctl show --property=MainPID --value raftkv")).isEqualTo(processes);
    }

    @Test
    void shouldStopNoNodeWhoseConfigurationOnlyRootCanRead() throws Exception {
        String processes = onEach("systemctl show --property=MainPID --value raftkv");
        lab.require("exec", "node2", "chmod g-r /etc/raftkv/config.yaml");
        try {
            assertThat(operator.expect(ExitCode.REFUSED, "node", "restart", "node2", "--yes"))
                    .contains("permission denied");
            assertUpgradeRefused(Lab.nextAgentPackage(directory).toString(), "permission denied");
        } finally {
            lab.require("exec", "node2", "chmod g+r /etc/raftkv/config.yaml");
        }

        assertThat(onEach("systemctl show --property=MainPID --value raftkv")).isEqualTo(processes);
    }

    private void assertUpgradeRefused(String file, String reason) throws Exception {
        assertThat(operator.expect(ExitCode.REFUSED, "upgrade", "run", "--package", file, "--no-backup", "--yes"))
                .contains(reason);
    }

    @Test
    void shouldChangeASettingAndLeaveTheRestOfTheFileAlone() throws Exception {
        String before = lab.require("exec", "node2", "cat /etc/raftkv/config.yaml");

        operator.succeed("config", "apply", "--set", "cache.max_size=5000", "--node", "node2", "--yes");

        assertThat(lab.require("exec", "node2", "cat /etc/raftkv/config.yaml"))
                .startsWith(before)
                .contains("max_size: 5000");
        assertThat(lab.require("exec", "node2", "stat -c '%a %U:%G' /etc/raftkv/config.yaml"))
                .isEqualTo("640 root:raftkv\n");
        assertThat(operator.ctl("config", "diff").output()).containsPattern("cache\\.max_size .*5000");
        operator.succeed("config", "apply", "--unset", "cache.max_size", "--node", "node2", "--yes");
    }

    @Test
    void shouldEditTargetOfSymlinkedConfig() throws Exception {
        lab.require(
                "exec",
                "node1",
                "mv /etc/raftkv/config.yaml /etc/managed.yaml && ln -s ../managed.yaml /etc/raftkv/config.yaml");

        operator.succeed("config", "apply", "--set", "cache.max_size=7000", "--node", "node1", "--yes");

        assertThat(lab.require("exec", "node1", "readlink /etc/raftkv/config.yaml"))
                .isEqualTo("../managed.yaml\n");
        assertThat(lab.require("exec", "node1", "cat /etc/managed.yaml")).contains("max_size: 7000");
    }

    @Test
    void shouldResolveVariablesFromServiceEnvironment() throws Exception {
        lab.require("exec", "node3", """
                mkdir -p /etc/systemd/system/raftkv.service.d
                printf '[Service]\\nEnvironment="CACHED=4000" OTHER=x\\n' >/etc/systemd/system/raftkv.service.d/cache.conf
                printf 'cache:\\n  max_size: ${CACHED}\\n' >>/etc/raftkv/config.yaml
                systemctl daemon-reload && systemctl restart raftkv""");
        operator.awaitHealthy();

        operator.succeed("config", "apply", "--set", "log.slow_threshold=200ms", "--node", "node3", "--yes");

        assertThat(operator.ctl("config", "diff").output()).containsPattern("cache\\.max_size .*4000");
    }

    private static String onEach(String line) throws Exception {
        StringBuilder output = new StringBuilder();
        for (String node : LabOperator.NODES) {
            output.append(lab.require("exec", node, line).strip()).append(' ');
        }
        return output.toString().strip();
    }

    private static String built(String pattern) throws IOException {
        return Lab.built(pattern).toString();
    }
}
