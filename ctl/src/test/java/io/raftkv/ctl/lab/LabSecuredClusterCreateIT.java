package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
 * Creates secured clusters on bare hosts.   Each test continues from the previous test's state.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("weekly-hosts")
final class LabSecuredClusterCreateIT {
    @TempDir
    private static Path directory;

    private static Lab lab;
    private static LabOperator operator;
    private static String agent;

    @BeforeAll
    static void startLab() throws Exception {
        agent = Lab.built("raftkv-agent_*_amd64.deb").toString();
        lab = Lab.up(3, LabOption.BARE);
        operator = new LabOperator(lab, directory, lab.sshConfiguration());
    }

    @AfterAll
    static void stopLab() throws Exception {
        lab.close();
    }

    private static String on(String host, String command) throws Exception {
        return lab.require("exec", host, "bash", "-c", command);
    }

    private static String[] create(String file, String words) {
        return Stream.concat(Stream.of("cluster", "create", "--yes", "--package", file), Stream.of(words.split(" ")))
                .toArray(String[]::new);
    }

    @Test
    @Order(2)
    void shouldCreateClusterSecuredFromFirstStartAndAddNode() throws Exception {
        operator.killAfterOutput(
                "start node1", create(agent, "node1 node2 --name lab --access secured --tls-name kv.example.com"));
        String shown = operator.succeed("op", "resume", operator.unfinished(), "--yes");
        operator.succeed("join", "node3", "node3", "--install", "--yes");

        assertThat(operator.succeed("status")).contains("HEALTHY", "voters 3");
        assertThat(operator.succeed("tls", "show")).contains("both", "kv.example.com");
        operator.succeed("kv", "put", "closed", "1");
        String read = "curl -s -o /dev/null -w '%{http_code}' --cacert /etc/raftkv/tls/ca.pem ";
        assertThat(on("node1", read + "https://node3:8080/keys/closed")).isEqualTo("401");
        assertThat(on("node1", read + "http://node2:8080/keys/closed; true")).isNotEqualTo("200");
        assertThat(on("node2", "cd /etc/raftkv; ls -A tls; stat -c '%a %U:%G' tls/node.pem raftkv.env"))
                .isEqualTo("ca.pem\nnode.pem\n640 root:raftkv\n640 root:raftkv\n");
        String secret = on("node3", "sed -n s/^RAFTKV_JWT_SECRET=//p /etc/raftkv/raftkv.env")
                .strip();
        assertThat(secret).hasSizeGreaterThan(32);
        assertThat(shown).doesNotContain(secret);
        assertThat(on("node1", "cat /etc/raftkv/raftkv.env")).contains(secret);
        assertThat(on("node1", "journalctl --no-pager; cat /etc/raftkv/*.before /etc/raftkv/config.yaml"))
                .doesNotContain(secret);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(Files.readString(file)).as("%s", file).doesNotContain(secret);
            }
        }
    }

    @Test
    @Order(3)
    void shouldNotTrustPreviousClustersCaAndRestoreItOnRollback() throws Exception {
        operator.succeed("cluster", "destroy", "--confirm", "lab");
        assertThat(on("node1", "grep -rlE 'PRIVATE KEY|^RAFTKV_JWT_SECRET' /etc/raftkv; true"))
                .isBlank();
        String files = "cd /etc/raftkv; ls -A tls; cat tls/*.pem config.yaml | sha256sum";
        String before = on("node1", files);

        operator.killAfterOutput(
                "node1: write the configuration", create(agent, "node1 --name other --access secured"));
        assertThat(on("node1", "cat /etc/raftkv/tls/ca.pem"))
                .isEqualTo(Files.readString(directory.resolve("ca/other/ca.pem")));
        operator.succeed("op", "abort", operator.unfinished(), "--yes");

        assertThat(on("node1", files)).isEqualTo(before);
    }

    @Test
    @Order(4)
    void shouldReuseDestroyedClusterNameForSecuredAndUnsecuredClusters() throws Exception {
        operator.succeed("context", "remove", "lab");
        operator.succeed(create(agent, "node1 --name lab --access unsecured"));
        assertThat(on("node1", "curl -s -X PUT -d 1 -o /dev/null -w '%{http_code}' http://node1:8080/keys/open"))
                .startsWith("20");

        for (String access : List.of("secured", "secured", "unsecured")) {
            operator.succeed("cluster", "destroy", "--confirm", "lab");
            operator.succeed(create(agent, "node1 --name lab --access " + access));
            operator.succeed("kv", "put", access, "1");
        }
    }
}
