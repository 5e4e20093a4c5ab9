package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code restore run} on real systemd services over OpenSSH, as a user who needs sudo. */
@Tag("weekly-hosts")
final class LabRestoreIT {
    private static Lab lab;

    @TempDir
    private Path directory;

    private LabOperator operator;
    private Path archive;

    @BeforeAll
    static void startLab() throws Exception {
        lab = Lab.upCluster();
    }

    @AfterAll
    static void stopLab() throws Exception {
        lab.close();
    }

    @BeforeEach
    void backUp() throws Exception {
        operator = LabOperator.of(lab, directory);
        for (String key : operator.keys()) {
            operator.succeed("kv", "delete", key);
        }
        operator.succeed("kv", "put", "kept", "1");
        archive = directory.resolve("before.tar.gz");
        operator.succeed("backup", "create", archive.toString());
        operator.succeed("kv", "put", "later", "2");
    }

    @Test
    void shouldRestoreClusterAndKeepPreviousData() throws Exception {
        operator.succeed(restore());

        operator.awaitHealthy();
        assertThat(operator.keys()).containsExactly("kept");
        for (String node : LabOperator.NODES) {
            assertThat(listVarLib(node)).contains("raftkv.backup.").doesNotContain("restoring");
            assertThat(lab.require("exec", node, "stat -c %U:%a /var/lib/raftkv")
                            .strip())
                    .isEqualTo("raftkv:750");
        }
    }

    /** Simulates hosts that have only the package and its configuration. */
    @Test
    void shouldRestoreAfterAllDataIsLost() throws Exception {
        for (String node : LabOperator.NODES) {
            lab.require(
                    "exec", node, "systemctl kill --signal=KILL raftkv; systemctl stop raftkv; rm -r /var/lib/raftkv");
        }

        operator.succeed(restore());

        operator.awaitHealthy();
        assertThat(operator.keys()).containsExactly("kept");
    }

    @Test
    void shouldResumeOrRollBackKilledRestore() throws Exception {
        killRestoreAfterDataSwap();
        operator.succeed("op", "resume", operator.unfinished());
        assertThat(operator.keys()).containsExactly("kept");

        operator.succeed("kv", "put", "since", "3");
        killRestoreAfterDataSwap();
        operator.succeed("op", "abort", operator.unfinished(), "--yes");

        operator.awaitHealthy();
        assertThat(operator.keys()).containsExactly("kept", "since");
        assertThat(listVarLib("node1")).doesNotContain("restoring");
    }

    @Test
    void shouldRestoreWithoutUnreachableHost() throws Exception {
        lab.require("crash", "node3");
        try {
            assertThat(operator.expect(ExitCode.UNREACHABLE, restore())).contains("--without node3");

            operator.succeed(restore("--without", "node3"));
            assertThat(operator.keys()).containsExactly("kept");
        } finally {
            lab.require("boot", "node3");
        }
        rejoinWithoutData("node3");
        operator.awaitHealthy();
    }

    @Test
    void shouldServeTheOldDataWhileARollbackWaitsForAHost() throws Exception {
        operator.killAfterOutput("node2: set its data aside", restore());
        String id = operator.unfinished();
        lab.require("crash", "node2");
        try {
            operator.expect(ExitCode.UNREACHABLE, "op", "abort", id, "--yes");

            assertThat(operator.keys()).containsExactly("kept", "later");
            operator.succeed("kv", "put", "since", "3");
        } finally {
            lab.require("boot", "node2");
        }

        operator.succeed("op", "abort", id, "--yes");

        operator.awaitHealthy();
        assertThat(operator.keys()).containsExactly("kept", "later", "since");
    }

    @Test
    void shouldRefuseToRestoreOneMemberOfRunningCluster() throws Exception {
        assertThat(operator.expect(ExitCode.REFUSED, restore("--node", "node1")))
                .contains("there will be two clusters", "raftkvctl replace node1");
        assertThat(operator.keys()).containsExactly("kept", "later");
    }

    /** The fastest way to resume service is to restore one node first and let the other nodes join later. */
    @Test
    void shouldRestoreOneNodeOfStoppedCluster() throws Exception {
        for (String node : LabOperator.NODES) {
            lab.require("exec", node, "systemctl stop raftkv");
        }

        operator.succeed(restore("--node", "node1"));
        assertThat(operator.keys()).containsExactly("kept");
        operator.succeed("kv", "put", "since", "3");

        rejoinWithoutData("node2");
        rejoinWithoutData("node3");
        operator.awaitHealthy();
        assertThat(operator.keys()).containsExactly("kept", "since");
    }

    /** Follows the restore's instructions for an excluded member: sets its data aside and restarts it. */
    private static void rejoinWithoutData(String node) throws Exception {
        lab.require(
                "exec",
                node,
                "systemctl stop raftkv; mv /var/lib/raftkv /var/lib/raftkv.backup.fenced-$(date +%s);"
                        + " systemctl start raftkv");
    }

    private String[] restore(String... more) {
        List<String> command = new ArrayList<>(
                List.of("restore", "run", archive.toString(), "--yes", "--timeout", LabOperator.TIMEOUT));
        command.addAll(List.of(more));
        return command.toArray(String[]::new);
    }

    private void killRestoreAfterDataSwap() throws Exception {
        operator.killAfterOutput("set its data aside, and move the restored data into place", restore());
    }

    private static String listVarLib(String node) throws Exception {
        return lab.require("exec", node, "ls /var/lib");
    }
}
