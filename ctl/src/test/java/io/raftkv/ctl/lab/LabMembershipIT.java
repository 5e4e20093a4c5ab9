package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a cluster from bare hosts to its destruction, over OpenSSH as a user with sudo. Each test continues with the
 * previous test's cluster, because an installation is slow.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release-hosts")
final class LabMembershipIT {
    private static final String SECRET = "a-secret-that-nobody-may-see-0123456789";

    @TempDir
    private static Path directory;

    private static Lab lab;
    private static LabOperator operator;

    @BeforeAll
    static void startLab() throws Exception {
        lab = Lab.up(4, LabOption.BARE);
        operator = new LabOperator(lab, directory, lab.sshConfiguration());
    }

    @AfterAll
    static void stopLab() throws Exception {
        lab.close();
    }

    private static String agentPackage() throws IOException {
        Path target = Lab.PROJECT.resolve("packaging/target");
        try (Stream<Path> files = Files.list(target)) {
            return files.map(Path::toString)
                    .filter(name -> name.matches(".*/raftkv-agent_.*_amd64\\.deb"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no package in " + target + ": mvn -DskipTests package"));
        }
    }

    private static String on(String host, String command) throws Exception {
        return lab.require("exec", host, "bash", "-c", command);
    }

    @Test
    @Order(1)
    void shouldCreateClusterOnFreshHosts() throws Exception {
        operator.succeed(
                "cluster",
                "create",
                "node1",
                "node2",
                "node3",
                "--name=lab",
                "--access=unsecured",
                "--package",
                agentPackage(),
                "--yes");

        assertThat(operator.succeed("status")).contains("HEALTHY", "voters 3");
        operator.succeed("kv", "put", "before", "1");
    }

    @Test
    @Order(2)
    void shouldResumeKilledJoinWithoutLeakingSecrets() throws Exception {
        for (String node : LabOperator.NODES) {
            on(node, "echo RAFTKV_JWT_SECRET=" + SECRET + " >>/etc/raftkv/raftkv.env");
        }
        operator.killAfterOutput("node4: copy the configuration", "join", "node4", "node4", "--install", "--yes");
        String shown = operator.succeed("op", "resume", operator.unfinished(), "--yes");

        assertThat(operator.succeed("status")).contains("HEALTHY", "voters 4");
        assertThat(on("node4", "cat /etc/raftkv/raftkv.env; stat -c %a /etc/raftkv/raftkv.env"))
                .contains(SECRET)
                .endsWith("640\n");
        assertThat(shown).doesNotContain(SECRET);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file)).as("%s", file).doesNotContain(SECRET);
            }
        }
    }

    @Test
    @Order(3)
    void shouldWipeNodeAndSetItsDataAside() throws Exception {
        operator.succeed("remove", "node4", "--wipe", "--yes");

        assertThat(operator.succeed("status")).contains("HEALTHY", "voters 3").doesNotContain("node4");
        assertThat(on("node4", "systemctl is-enabled raftkv; ls /var/lib; true"))
                .contains("disabled", "raftkv.removed.");
        assertThat(on("node4", "cat /etc/raftkv/raftkv.env*")).doesNotContain(SECRET);
    }

    @Test
    @Order(4)
    void shouldRebuildNodeAfterDiskLoss() throws Exception {
        on("node1", "systemctl stop raftkv && rm -rf /var/lib/raftkv");

        operator.succeed("replace", "node1", "--yes");

        assertThat(operator.succeed("status")).contains("HEALTHY", "voters 3");
        assertThat(operator.succeed("kv", "get", "before")).startsWith("1");
    }

    @Test
    @Order(5)
    void shouldReplaceDeadHostWithNewHost() throws Exception {
        lab.require("crash", "node2");

        String shown = operator.expect(ExitCode.PARTIAL, "replace", "node2", "node4", "node4", "--wipe", "--yes");

        assertThat(shown).contains("remove node2 from the cluster", "the host of node2 is unreachable");
        assertThat(shown).containsPattern("load balancer .*: add node4, remove node2");
        assertThat(operator.succeed("status")).contains("HEALTHY", "voters 3").doesNotContain("node2");
    }

    @Test
    @Order(6)
    void shouldRequireNameToDestroyClusterAndKeepItsData() throws Exception {
        operator.expect(ExitCode.CONFIRMATION_NEEDED, "cluster", "destroy", "--yes");

        operator.succeed("cluster", "destroy", "--confirm", "lab");

        assertThat(on("node3", "systemctl is-active raftkv; ls /var/lib; true"))
                .contains("inactive", "raftkv.removed.");
    }
}
