package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs raftkvctl commands against real systemd services over OpenSSH, and checks their results and the exit code of
 * each kind of failure.
 */
@Tag("weekly-hosts")
final class LabCommandsIT {
    /** The time within which a failure must be reported. The limit is generous because the machine may be busy. */
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(60);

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
    }

    @Test
    void shouldRestartAllNodesOnceAndLoseNothing() throws Exception {
        operator.succeed("kv", "put", "before", "1");
        List<String> bootIds = bootIds();

        assertThat(operator.succeed("node", "restart", "--all", "--dry-run")).contains("DRY RUN: nothing changed");
        assertThat(bootIds()).isEqualTo(bootIds);
        operator.succeed("node", "restart", "--all", "--yes");

        assertThat(bootIds()).doesNotContainAnyElementsOf(bootIds).doesNotHaveDuplicates();
        assertThat(operator.succeed("health")).doesNotContain("drained");
        assertThat(operator.succeed("kv", "get", "before")).startsWith("1");
        assertThat(operator.succeed("audit", "list", "--local", "--since", "10m"))
                .contains("node restart");
        assertThat(operator.succeed("audit", "list", "--cluster", "--since", "10m"))
                .contains("/cluster/transfer")
                .doesNotContain("/admin/drain");
        assertThat(operator.succeed("op", "list")).contains("done", "restart");
    }

    @Test
    void shouldResumeKilledRestart() throws Exception {
        List<String> bootIds = bootIds();

        killRestartAfterFirstNode();
        String id = operator.unfinished();
        operator.succeed("op", "resume", id, "--yes", "--timeout", "2m");

        assertThat(bootIds()).doesNotContainAnyElementsOf(bootIds);
        assertThat(operator.succeed("op", "list", "--unfinished", "-o", "name")).isEmpty();
        operator.awaitHealthy();
    }

    @Test
    void shouldRollBackKilledRestart() throws Exception {
        killRestartAfterFirstNode();
        String id = operator.unfinished();
        operator.succeed("op", "abort", id, "--yes", "--timeout", "2m");

        operator.awaitHealthy();
        assertThat(operator.succeed("node", "list")).doesNotContain("drained").doesNotContain("down");
    }

    /**
     * The configuration becomes invalid only after the command has validated it. systemd keeps restarting the failing
     * agent, so the service is never reported as stopped.
     */
    @Test
    void shouldReportWhyNodeFailsToRestart() throws Exception {
        lab.require("exec", "node3", """
                set -e
                cp /etc/raftkv/config.yaml /etc/raftkv/good
                { cat /etc/raftkv/good; echo 'no_such_key: 1'; } >/etc/raftkv/invalid
                mkdir -p /etc/systemd/system/raftkv.service.d
                cat >/etc/systemd/system/raftkv.service.d/invalid.conf <<END
                [Service]
                ExecStopPost=+cp /etc/raftkv/invalid /etc/raftkv/config.yaml
                END
                systemctl daemon-reload
                """);
        String id;
        try {
            operator.expect(ExitCode.FAILURE, "node", "restart", "node3", "--yes");
            id = operator.unfinished();
            assertThat(operator.expect(ExitCode.FAILURE, "op", "abort", id, "--yes"))
                    .contains("no_such_key");
        } finally {
            lab.require("exec", "node3", """
                    set -e
                    rm /etc/systemd/system/raftkv.service.d/invalid.conf
                    systemctl daemon-reload
                    cp /etc/raftkv/good /etc/raftkv/config.yaml
                    """);
        }

        operator.succeed("op", "abort", id, "--yes");
        operator.awaitHealthy();
    }

    private void killRestartAfterFirstNode() throws Exception {
        operator.killAfterOutput("restart service", "node", "restart", "--all", "--yes", "--timeout", "2m");
    }

    @Test
    void shouldDrainAndUndrainNode() throws Exception {
        String leader = operator.succeed("leader", "show", "-o", "name").strip();

        operator.succeed("node", "drain", leader, "--yes");
        assertThat(operator.succeed("node", "list")).containsPattern(leader + " .*drained");
        assertThat(operator.succeed("leader", "show", "-o", "name").strip()).isNotEqualTo(leader);
        operator.succeed("node", "undrain", leader, "--yes");

        assertThat(operator.succeed("node", "list")).doesNotContain("drained");
    }

    @Test
    void shouldCompareConfigurationsWithEachOtherAndWithTheFiles() throws Exception {
        operator.succeed("config", "diff");
        lab.require(
                "exec",
                "node2",
                "cp /etc/raftkv/config.yaml /root/before && printf 'log:\\n  access: true\\n'"
                        + " >>/etc/raftkv/config.yaml");
        try {
            assertThat(operator.expect(ExitCode.FAILURE, "config", "diff")).contains("node2", "log.access");

            operator.succeed("node", "restart", "node2", "--yes", "--timeout", "2m");
            assertThat(operator.ctl("config", "diff").output()).containsPattern("log\\.access .*true");
        } finally {
            lab.require("exec", "node2", "cp /root/before /etc/raftkv/config.yaml && systemctl restart raftkv");
        }
    }

    @Test
    void shouldRefuseConcurrentOperationUntilLeaseIsBroken() throws Exception {
        String leader = operator.succeed("leader", "show", "-o", "name").strip();
        lab.require(
                "exec",
                "lan",
                "curl -sf -X POST http://" + leader + ":8080/admin/lease -d '{\"holder\":\"eva on laptop\","
                        + "\"operation\":\"upgrade\",\"ttl_ms\":600000}'");

        assertThat(operator.expect(ExitCode.LOCKED, "node", "restart", "--all", "--yes"))
                .contains("eva on laptop");
        assertThat(operator.succeed("lease", "show")).contains("eva on laptop", "upgrade");

        operator.succeed("lease", "break", "--confirm", "eva on laptop");
        operator.succeed("node", "restart", "node3", "--yes", "--timeout", "2m");
    }

    @Test
    void shouldUseDistinctExitCodeForEachFailure() throws Exception {
        lab.require("crash", "node3");
        try {
            assertFails(ExitCode.UNREACHABLE, operator, "node", "start", "node3");
        } finally {
            lab.require("boot", "node3");
        }
        LabOperator guest = operator.withSshConfiguration(lab.sshConfiguration(directory, "guest", "", ""));
        assertFails(ExitCode.SUDO_REFUSED, guest, "node", "stop", "node1", "--yes");
        Path unauthorizedKey = directory.resolve("unknown");
        new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", unauthorizedKey.toString())
                .start()
                .waitFor();
        Path wrongKey = lab.sshConfiguration(directory, "deploy", Lab.KEY, unauthorizedKey.toString());
        assertFails(ExitCode.ACCESS_DENIED, operator.withSshConfiguration(wrongKey), "node", "start", "node1");
        Path knownHosts = Files.writeString(
                directory.resolve("known_hosts"), "* " + Files.readString(directory.resolve("unknown.pub")));
        Path wrongHostKey = lab.sshConfiguration(directory, "deploy", Lab.KNOWN_HOSTS, knownHosts.toString());
        assertFails(ExitCode.HOST_NOT_TRUSTED, operator.withSshConfiguration(wrongHostKey), "node", "start", "node1");
    }

    @Test
    void shouldNotWaitForAHostThatHangs() throws Exception {
        lab.require("freeze", "node2");
        try {
            assertFails(ExitCode.UNREACHABLE, operator, "node", "start", "node2");
        } finally {
            lab.require("freeze", "node2", "off");
        }
    }

    /**
     * Asserts that the command exits with the code within {@link #FAILURE_TIMEOUT}, and that its error names the node.
     */
    private static void assertFails(ExitCode code, LabOperator operator, String... arguments) throws Exception {
        long start = System.nanoTime();
        assertThat(operator.expect(code, arguments)).contains(arguments[2] + ": ");
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(FAILURE_TIMEOUT);
    }

    private List<String> bootIds() throws Exception {
        List<String> bootIds = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            bootIds.add(lab.require("exec", "lan", "curl -sf http://node" + i + ":8080/stats | jq -r .node.boot_id")
                    .strip());
        }
        return bootIds;
    }
}
