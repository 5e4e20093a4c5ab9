package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.OpenPorts;
import io.raftkv.it.cluster.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts packaged nodes in each documented way, and connects to all of their ports from the lab's network. */
@Tag("release-hosts")
final class LabDefaultAccessIT {
    private static final int SSH = 22;

    @TempDir
    private Path directory;

    @Test
    void shouldKeepAnInstalledNodeOnLoopbackUntilItIsSecured() throws Exception {
        try (Lab lab = Lab.up(1)) {
            lab.require("exec", "node1", "systemctl start raftkv");
            Await.that(
                    "the node accepts a local write",
                    Duration.ofMinutes(1),
                    () -> lab.run("exec", "node1", "raftkvctl kv put word kept").status() == 0);
            assertThat(openPorts(lab, "node1")).isEmpty();

            assertThat(lab.run("exec", "node1", "raftkvctl access enable --confirm local")
                            .output())
                    .contains("not secured yet");
            assertThat(openPorts(lab, "node1")).isEmpty();

            lab.require("exec", "node1", "raftkvctl access enable --anyway --confirm local");
            assertThat(lab.require("exec", "lan", "curl -sk https://node1:8080/keys/word"))
                    .contains("UNAUTHENTICATED");
            assertThat(openPorts(lab, "node1")).isEmpty();

            lab.require("exec", "node1", "raftkvctl access disable --confirm local");
            assertThat(lab.require("exec", "lan", "curl -s http://node1:8080/keys/word"))
                    .isEqualTo("kept");
        }
    }

    @Test
    void shouldCreateASecuredClusterWithoutAPromptUnlessAskedNotTo() throws Exception {
        try (Lab lab = Lab.up(3)) {
            LabOperator operator = new LabOperator(lab, directory, lab.sshConfiguration());
            String agent = Lab.built("raftkv-agent_*_amd64.deb").toString();

            operator.succeed("cluster", "create", "node1", "node2", "--name=default", "--package", agent, "--yes");
            operator.succeed("etcd", "enable", "--context=default", "--confirm=default");
            operator.succeed(
                    "cluster", "create", "node3", "--name=open", "--access=unsecured", "--package", agent, "--yes");

            assertThat(openPorts(lab, "node1")).isEmpty();
            assertThat(openPorts(lab, "node2")).isEmpty();
            assertThat(openPorts(lab, "node3")).containsExactlyInAnyOrder(8080, 7000);
        }
    }

    private static List<Integer> openPorts(Lab lab, String host) throws Exception {
        return OpenPorts.of(
                        script -> lab.require("exec", host, script), host, script -> lab.require("exec", "lan", script))
                .stream()
                .filter(port -> port != SSH)
                .toList();
    }
}
