package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbooks for access, certificates and the JWT secret on real hosts, as a user with sudo. */
final class LabAccessIT {
    private static final String TLS = "/etc/raftkv/tls";

    @TempDir
    private Path directory;

    /** Needs a longer timeout, because each procedure runs several rolling restarts. */
    @Test
    @Tag("release-hosts")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void shouldSecureRotateCredentialsAndUnsecureWhileClientWrites() throws Exception {
        try (Lab lab = Lab.up(4)) {
            LabOperator operator = new LabOperator(lab, directory, lab.sshConfiguration());
            String agent = Lab.built("raftkv-agent_*_amd64.deb").toString();
            operator.succeed(
                    "cluster",
                    "create",
                    "node1",
                    "node2",
                    "node3",
                    "--name=lab",
                    "--access=unsecured",
                    "--package",
                    agent,
                    "--yes");
            CountDownLatch stopWriting = new CountDownLatch(1);
            FutureTask<List<String>> written = new FutureTask<>(() -> write(operator, stopWriting));
            new Thread(written, "client").start();
            try {
                operator.expect(ExitCode.PARTIAL, "access", "enable", "--yes");
                operator.succeed("access", "enable", "--anyway", "--yes");
                assertThat(lab.require("exec", "lan", "curl", "-sk", "https://node2:8080/keys"))
                        .contains("UNAUTHENTICATED");
                verifyGrantAndRevocation(operator);
                verifyRenewalWithoutRestart(operator);
                operator.succeed("tls", "renew", "--new-ca", "--yes");
                operator.succeed("access", "rotate", "--finish", "--yes");
                verifyCredentialsOfJoiningHost(operator);
                operator.succeed("access", "disable", "--yes");
            } finally {
                stopWriting.countDown();
            }
            List<String> acknowledged = written.get();
            assertThat(operator.keys()).containsAll(acknowledged);
            assertThat(lab.require("exec", "lan", "curl", "-s", "http://node2:8080/keys/written/1"))
                    .isEqualTo("1");
            System.out.println(acknowledged.size() + " writes, and none failed");
        }
    }

    @Test
    @Tag("weekly-hosts")
    void shouldSecureSingleNodeWithoutContextAsItsWarningSuggests() throws Exception {
        try (Lab lab = Lab.up(1, LabOption.BARE)) {
            lab.require(
                    "push",
                    "node1",
                    Lab.built("raftkv-agent_*_amd64.deb").toString(),
                    Lab.built("raftkvctl_*.deb").toString(),
                    "/tmp");
            lab.require("exec", "node1", "dpkg -i /tmp/*.deb && systemctl start raftkv");
            String asUser = "runuser -u deploy -- env HOME=/home/deploy raftkvctl ";
            lab.require("exec", "node1", asUser + "kv put before 1");

            lab.require("exec", "node1", asUser + "access enable --anyway --confirm local");

            assertThat(lab.require("exec", "node1", asUser + "kv get before")).startsWith("1");
            assertThat(lab.require("exec", "node1", "curl -sk https://localhost:8080/keys/before"))
                    .contains("UNAUTHENTICATED");
            lab.require("exec", "node1", asUser + "access disable --confirm local");
            assertThat(lab.require("exec", "node1", "curl -s http://localhost:8080/keys/before"))
                    .isEqualTo("1");
        }
    }

    /**
     * Writes with the operator's context, so that each write uses the current credentials. Each write starts a JVM, so
     * the writer would occupy a CPU without the pause.
     */
    private static List<String> write(LabOperator operator, CountDownLatch stopWriting) throws Exception {
        List<String> keys = new ArrayList<>();
        do {
            keys.add("written/" + (keys.size() + 1));
            operator.succeed("kv", "put", "written/" + keys.size(), "1");
        } while (!stopWriting.await(1, TimeUnit.SECONDS));
        return keys;
    }

    private void verifyGrantAndRevocation(LabOperator operator) throws Exception {
        Path file = directory.resolve("reader.token");
        String reader = "--token-file=" + file;
        operator.succeed("token", "create", "reader", "--read", "written/", "--out", file.toString());
        operator.succeed("kv", "get", "written/1", reader);
        operator.expect(ExitCode.ACCESS_DENIED, "kv", "get", "other", reader);
        operator.succeed("token", "revoke", "reader", "--yes");
        operator.expect(ExitCode.ACCESS_DENIED, "kv", "get", "written/1", reader);
    }

    private static void verifyRenewalWithoutRestart(LabOperator operator) throws Exception {
        String process = "systemctl show --property=MainPID raftkv";
        String before = operator.lab().require("exec", "node2", process);
        String old = operator.succeed("tls", "show", "-o", "json");
        operator.succeed("tls", "renew");
        assertThat(operator.succeed("tls", "show", "-o", "json")).isNotEqualTo(old);
        assertThat(operator.lab().require("exec", "node2", process)).isEqualTo(before);
    }

    private static void verifyCredentialsOfJoiningHost(LabOperator operator) throws Exception {
        operator.killAfterOutput("node4: copy the configuration", "join", "node4", "node4", "--install", "--yes");
        operator.succeed("op", "abort", operator.unfinished(), "--yes");
        assertThat(operator.lab().require("exec", "node4", "ls " + TLS)).doesNotContain("node.pem");

        operator.succeed("join", "node4", "node4", "--install", "--yes");
        assertThat(operator.succeed("status")).contains("HEALTHY", "voters 4");
        assertThat(operator.lab()
                        .require("exec", "node4", "stat -c '%a %U:%G' " + TLS + "/node.pem /etc/raftkv/raftkv.env"))
                .isEqualTo("640 root:raftkv\n".repeat(2));
    }
}
