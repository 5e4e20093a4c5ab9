package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.it.cluster.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two administrators take turns at maintaining a secured cluster. Each test continues from the previous test's state.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("weekly-hosts")
final class LabTeamIT {
    @TempDir
    private static Path directory;

    private static Lab lab;
    private static LabOperator alice;
    private static LabOperator bob;

    @BeforeAll
    static void createCluster() throws Exception {
        Path agent = Lab.built("raftkv-agent_*_amd64.deb");
        lab = Lab.up(4, LabOption.DEBIAN_13);
        alice = LabOperator.account(lab, directory, "alice");
        bob = LabOperator.account(lab, directory, "bob");
        run(alice, "cluster create node1 node2 node3 --name lab --access secured --yes --package " + agent);
        run(alice, "kv put kept 1");
    }

    @AfterAll
    static void stopLab() throws Exception {
        lab.close();
    }

    @Test
    @Order(1)
    void shouldCreateContextFromOneHost() throws Exception {
        bob.expect(ExitCode.CONFIRMATION_NEEDED, "context", "sync", "lab", "--host", "node2");
        assertThat(bob.directory().resolve("contexts.yaml")).doesNotExist();

        assertThat(run(bob, "context sync lab --host deploy@node2 --yes"))
                .contains("ssh=deploy@node3", "recorded by alice@", "logged in as bob@");
        assertThat(bob.expect(ExitCode.REFUSED, "join", "node4", "node4", "--install", "--yes"))
                .contains("ca/lab/ca.key", "raftkvctl kit import");
    }

    @Test
    @Order(2)
    void shouldFollowEachOthersJoinAndRemoval() throws Exception {
        shareKit(alice, bob);
        assertThat(run(bob, "join node4 node4 --install --yes")).doesNotContain("old data");
        assertThat(alice.expect(ExitCode.NOT_FOUND, "node", "logs", "node4")).contains("raftkvctl context sync lab");
        assertThat(run(alice, "context sync lab --yes")).contains("recorded by bob@");
        run(alice, "node logs node4");

        lab.require("exec", "node3", "cp -a /etc/raftkv/tls/node.pem /root");
        run(alice, "remove node3 --wipe --yes");
        assertThat(lab.require("exec", "node3", "grep -rlE 'PRIVATE KEY|^RAFTKV_JWT_SECRET' /etc/raftkv; true"))
                .isBlank();
        // The next tests need a host that has kept its certificate, as after a removal without a wipe.
        lab.require("exec", "node3", "mv /root/node.pem /etc/raftkv/tls");
        assertThat(assertNoAlarm(bob)).contains("node3 was removed by alice@");
        String certificate = certificateHash("node.pem");
        run(bob, "tls renew");
        assertThat(certificateHash("node.pem")).isEqualTo(certificate);
        run(bob, "context sync");
    }

    @Test
    @Order(3)
    void shouldReuseHostThatMissedCaRotation() throws Exception {
        String stale = certificateHash("node.pem");
        run(bob, "tls renew --new-ca --clients-ready --yes");
        assertThat(alice.expect(ExitCode.REFUSED, "replace", "node2", "node3", "node3", "--yes"))
                .contains("belongs to another CA");
        shareKit(bob, alice);

        assertThat(run(alice, "replace node2 node3 node3 --wipe --yes")).doesNotContain("old data");
        assertThat(certificateHash("node.pem.stale")).isEqualTo(stale);
        assertThat(assertNoAlarm(bob)).contains("node2 was removed by alice@", "node3 is not in the inventory");
        run(bob, "context sync --yes");
    }

    @Test
    @Order(4)
    void shouldReissueStaleCertificateAndRebuildEmptyDisk() throws Exception {
        lab.require(
                "exec",
                "node3",
                "systemctl stop raftkv && cd /etc/raftkv/tls && mv node.pem.stale node.pem"
                        + " && mv ca.pem.stale ca.pem && mount -t tmpfs -o size=2g,uid=raftkv,gid=raftkv empty /var/lib/raftkv");

        assertThat(run(bob, "tls add node3")).contains("stale certificate is set aside");
        assertThat(run(bob, "replace node3 --yes"))
                .contains("prepare the empty data directory")
                .doesNotContain("aside");
        run(alice, "tls renew");
    }

    @Test
    @Order(5)
    void shouldRollBackEachOthersUpgrade() throws Exception {
        run(bob, "upgrade run --no-backup --yes --package " + Lab.nextAgentPackage(directory));
        assertThat(assertNoAlarm(alice)).doesNotContain("out of date");
        run(alice, "upgrade rollback node1 --yes");
        assertThat(assertNoAlarm(bob)).doesNotContain("out of date");
    }

    @Test
    @Order(6)
    void shouldWarnOtherAdministratorAboutLostRedundancy() throws Exception {
        lab.require("crash", "node3");
        lab.require("crash", "node4");
        Await.that(
                "node1 has lost quorum",
                Duration.ofMinutes(1),
                () -> alice.ctl("recover", "quorum", "--dry-run").status() == 0);
        Matcher consent = Pattern.compile("--accept-data-loss=[\\w-]+").matcher(run(alice, "recover quorum --dry-run"));
        assertThat(consent.find()).isTrue();
        run(alice, "recover quorum --lost node3,node4 --yes " + consent.group());

        assertThat(bob.expect(ExitCode.UNHEALTHY, "doctor"))
                .contains("NO_REDUNDANCY", "node4 was removed by alice@")
                .doesNotContain("NODE_DOWN");
        assertThat(run(bob, "kv get kept")).startsWith("1");
    }

    private static void shareKit(LabOperator from, LabOperator to) throws Exception {
        Path passphrase = Files.writeString(directory.resolve("passphrase"), "a long passphrase for the team");
        String kit = directory.resolve(from.account() + ".kit") + " --passphrase-file " + passphrase;
        run(from, "kit create --accept-incomplete " + kit);
        run(to, "kit import " + kit);
    }

    /** Tolerates only the findings that an overloaded test machine can cause. */
    private static String assertNoAlarm(LabOperator operator) throws Exception {
        assertThat(operator.ctl("doctor", "-o", "name").output().lines())
                .isSubsetOf("SLOW_DISK", "SLOW_NETWORK", "WRITE_LATENCY");
        return run(operator, "health");
    }

    private static String certificateHash(String file) throws Exception {
        return lab.require("exec", "node3", "sha256sum </etc/raftkv/tls/" + file);
    }

    private static String run(LabOperator operator, String line) throws Exception {
        return operator.succeed(line.split(" "));
    }
}
