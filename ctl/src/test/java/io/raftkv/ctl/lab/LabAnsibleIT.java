package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Builds and changes a cluster with the example playbook. Each test continues with the previous test's cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release-hosts")
final class LabAnsibleIT {
    private static final List<String> NODES = List.of("node1", "node2", "node3", "node4");
    private static final String NEW_SETTINGS = """
            --extra-vars={"raftkv_settings": {"cache.max_size": 60000, "cache.enabled": false, "server.names": ["auto", "kv.test"]}}""";
    private static final String AFTER_REPLACEMENT = """
            --extra-vars={"raftkv_hosts": ["node1", "node2", "node4", "node6"]}""";
    private static final String NEW_HOST = "raftkv_nodes: {hosts: {node5: {raftkv_zone: a, raftkv_spare: true}}}";

    /** Writes to each node that reports that it is ready, and logs the result unless the connection was refused. */
    private static final String WRITER = """
            cd /home/deploy
            sed 's/^/Authorization: Bearer /' raftkv-tokens/prod/app.token >/root/header
            call() { curl -s -m 20 --cacert .config/raftkvctl/ca/prod/ca.pem -H @/root/header "$@"; }
            until [ -e /root/stop ]; do
                for node in node1 node2 node3; do
                    call -f -o /dev/null "https://$node:8080/ready" || continue
                    status=$(call -w '%{http_code}' -o /root/body -X PUT -d 1 "https://$node:8080/keys/app/$node")
                    [ $? = 7 ] || echo $status $(cat /root/body)
                done
            done
            """;

    @TempDir
    private static Path directory;

    private static Lab lab;
    private static Playbook playbook;

    @BeforeAll
    static void startBareHosts() throws Exception {
        lab = Lab.up(7, LabOption.BARE, LabOption.WORKSTATION, LabOption.PYTHON, LabOption.DEBIAN_13);
        playbook = new Playbook(lab, directory);
    }

    @AfterAll
    static void stopHosts() throws Exception {
        lab.close();
    }

    @Test
    @Order(1)
    void shouldPassAnsibleLint() throws Exception {
        Lab.Result lint = playbook.lint();

        assertThat(lint.status()).as(lint.output()).isZero();
    }

    @Test
    @Order(2)
    void shouldBuildClusterFromBareHostsWithoutLoggingSecrets() throws Exception {
        assertThat(playbook.changes("--check")).isPositive();
        assertThat(lab.file("ops", "/usr/bin/raftkvctl")).doesNotExist();

        String log = playbook.succeed("-vvv", "--diff", "--extra-vars=raftkv_swap_after=1h");
        assertThat(playbook.starts(NODES))
                .as("the nodes start with their settings")
                .containsOnly(1);
        assertThat(playbook.onAdminHost("raftkvctl cluster placement")).contains("waiting period: 1h");

        assertThat(playbook.onAdminHost("raftkvctl status")).contains("HEALTHY", "tolerates 1 failure");
        assertThat(placement()).containsExactly("node1 voter a", "node2 voter b", "node3 voter c", "node4 spare c");
        assertThat(lab.require("exec", "node4", "cat /etc/raftkv/config.yaml")).contains("max_size: 50000");
        playbook.onAdminHost("raftkvctl kv put app/greeting hello --token-file raftkv-tokens/prod/app.token");
        Await.that(
                "the write is backed up",
                Duration.ofMinutes(2),
                () -> playbook.onAdminHost("raftkvctl backup status || true").contains("every change is backed up"));
        assertThat(playbook.onAdminHost("raftkvctl kv history app/greeting")).contains("app/greeting");
        playbook.onAdminHost("raftkvctl backup drill && sudo systemctl start raftkv-drill-main.service");
        assertThat(playbook.onAdminHost("systemctl list-unit-files --no-legend 'raftkv*'"))
                .contains("raftkv-drill-main.timer")
                .doesNotContain("raftkv.service");
        List<String> secrets = playbook.onAdminHost("sudo awk 'length > 30 && !/^[#-]/' raftkv-tokens/prod/app.token"
                        + " .config/raftkvctl/tokens/prod .config/raftkvctl/backup.key /etc/raftkvctl/schedules/*@*")
                .lines()
                .toList();
        assertThat(secrets).hasSizeGreaterThanOrEqualTo(4);
        assertThat(log + lab.require("exec", "ops", "journalctl --no-pager")).doesNotContain(secrets);
    }

    @Test
    @Order(3)
    void shouldChangeNothingWhenRepeated() throws Exception {
        List<Integer> starts = playbook.starts(NODES);
        String backupProcess = "systemctl show --property=MainPID raftkv-follow-main";
        String backup = playbook.onAdminHost(backupProcess);

        assertThat(playbook.changes()).isZero();
        assertThat(playbook.changes("--check")).isZero();

        assertThat(playbook.starts(NODES)).isEqualTo(starts);
        assertThat(playbook.onAdminHost(backupProcess)).isEqualTo(backup);
    }

    @Test
    @Order(4)
    void shouldRestartEachNodeOnceForChangedSettingsWithoutWriteErrors() throws Exception {
        List<Integer> starts = playbook.starts(NODES);
        assertThat(playbook.succeed(NEW_SETTINGS, "--check", "--diff")).contains("changed=1", "cache.max_size=60000");

        assertThat(withoutWriteErrors(() -> playbook.changes(NEW_SETTINGS))).isOne();

        assertThat(playbook.starts(NODES))
                .isEqualTo(starts.stream().map(count -> count + 1).toList());
        assertThat(lab.require("exec", "node2", "cat /etc/raftkv/config.yaml")).contains("max_size: 60000");
    }

    @Test
    @Order(5)
    void shouldJoinNewHostWithoutRestartsOrWriteErrors() throws Exception {
        List<Integer> starts = playbook.starts(NODES);
        String newHost = playbook.inventory(NEW_HOST);
        assertThat(playbook.succeed(NEW_SETTINGS, newHost, "--check", "--diff"))
                .contains("changed=1", "install node5 on node5, and add it as a spare in zone 'a'");
        assertThat(placement()).hasSize(4);

        assertThat(withoutWriteErrors(() -> playbook.changes(NEW_SETTINGS, newHost)))
                .isOne();

        assertThat(placement()).contains("node5 spare a");
        assertThat(playbook.starts(NODES)).isEqualTo(starts);
    }

    @Test
    @Order(6)
    void shouldKeepPromotedSpareAndMemberThatIsNotInInventory() throws Exception {
        playbook.onAdminHost("raftkvctl promote node4 --instead-of node3 --yes");

        assertThat(playbook.succeed(NEW_SETTINGS))
                .contains(
                        "changed=0",
                        "node5 is a member, but is not listed",
                        "raftkvctl promote node3 --instead-of node4");

        assertThat(placement()).contains("node3 spare c", "node4 voter c", "node5 spare a");
    }

    @Test
    @Order(7)
    void shouldNotTouchDataOfRemovedMemberThatIsStillInInventory() throws Exception {
        playbook.onAdminHost("raftkvctl remove node5 --yes");

        assertThat(playbook.fail(NEW_SETTINGS, playbook.inventory(NEW_HOST)))
                .contains("node5 was removed from the cluster");
        lab.require("exec", "node5", "systemctl stop raftkv");
        String renamed = playbook.inventory("raftkv_nodes: {hosts: {node5: {raftkv_node_id: node9}}}");
        assertThat(playbook.fail(NEW_SETTINGS, renamed)).contains("is not a member, but its host has data");

        assertThat(placement()).hasSize(4);
        assertThat(lab.require("exec", "node5", "ls -d /var/lib/raftkv*")).doesNotContain("removed");
    }

    /** The spare is node3 since the swap. */
    @Test
    @Order(8)
    void shouldDoAllThatItCanWhileTheSpareIsDead() throws Exception {
        lab.require("crash", "node3");
        assertThat(playbook.succeed(NEW_SETTINGS)).contains("changed=0", "node3 is a member, but is not working");

        String newToken = """
        --extra-vars={"raftkv_tokens": {"ci": ["--read", "app/"]}}""";
        assertThat(playbook.fail(newToken)).contains("members that are down: node3");
        assertThat(playbook.onAdminHost("raftkvctl kv get app/greeting --token-file raftkv-tokens/prod/ci.token"))
                .contains("hello");
    }

    @Test
    @Order(9)
    void shouldAcceptAHostThatWasReplacedByHand() throws Exception {
        playbook.onAdminHost("raftkvctl replace node3 node6 node6 --yes");

        assertThat(playbook.fail(NEW_SETTINGS)).contains("node3 was removed from the cluster", "changed=0");
        assertThat(playbook.changes(NEW_SETTINGS, AFTER_REPLACEMENT, replacement()))
                .isZero();
        assertThat(placement()).containsExactly("node1 voter a", "node2 voter b", "node4 voter c", "node6 spare c");
    }

    @Test
    @Order(10)
    void shouldReplaceARevokedSecretButNeverReinstateACertificate() throws Exception {
        String tokens = """
        --extra-vars={"raftkv_tokens": {"api": ["--certificate", "--read", "app/"], "app": ["--write", "app/"], "ci": ["--write", "app/"]}}""";
        playbook.succeed(NEW_SETTINGS, AFTER_REPLACEMENT, replacement(), tokens);
        playbook.onAdminHost("raftkvctl kv put app/ci 1 --token-file raftkv-tokens/prod/ci.token");
        playbook.onAdminHost(
                "cp raftkv-tokens/prod/app.token stolen && raftkvctl token revoke app --yes && raftkvctl token revoke api --yes");

        assertThat(playbook.fail(NEW_SETTINGS, AFTER_REPLACEMENT, replacement(), tokens))
                .contains("--reinstate");

        assertThat(playbook.onAdminHost("raftkvctl token list -o name").lines())
                .contains("app")
                .doesNotContain("api");
        playbook.onAdminHost(
                "raftkvctl whoami --token-file raftkv-tokens/prod/app.token && ! raftkvctl whoami --token-file stolen");
    }

    @Test
    @Order(11)
    void shouldLogInAgainAndNeedConsentToChangeAProtectedCluster() throws Exception {
        playbook.succeed(NEW_SETTINGS, AFTER_REPLACEMENT, replacement(), "--extra-vars=raftkv_protect=true");
        playbook.onAdminHost("echo expired >.config/raftkvctl/tokens/prod");
        String typo = playbook.inventory("raftkv_nodes: {hosts: {node2: {raftkv_zone: a}}}");
        String confirm = "--extra-vars=raftkv_confirm=prod";

        assertThat(playbook.fail(NEW_SETTINGS, AFTER_REPLACEMENT, replacement(), typo, confirm))
                .contains("change the zone of node2 from 'b' to 'a'", "raftkv_accept_lower_tolerance=true");
        String accept = "--extra-vars=raftkv_accept_lower_tolerance=true";
        assertThat(playbook.fail(NEW_SETTINGS, AFTER_REPLACEMENT, replacement(), typo, accept))
                .contains("raftkv_confirm");
        assertThat(placement()).contains("node2 voter b");

        assertThat(playbook.changes(NEW_SETTINGS, AFTER_REPLACEMENT, replacement(), typo, accept, confirm))
                .isOne();
        assertThat(placement()).contains("node2 voter a");
        playbook.onAdminHost("raftkvctl cluster placement --zone node2=b --confirm prod");
    }

    /** Follows {@code runbooks/admin-host.md} on node7, to which the backup disk has moved. */
    @Test
    @Order(12)
    void shouldResumeBackupsInOneRunOnANewAdminHost() throws Exception {
        playbook.onAdminHost(
                "echo correct horse battery >passphrase && raftkvctl kit create prod.kit --passphrase-file passphrase");
        lab.require("crash", "ops");
        for (String path : List.of("/mnt/backup", "/home/deploy/prod.kit", "/home/deploy/passphrase")) {
            lab.require(
                    "exec",
                    "lan",
                    "cp",
                    "--archive",
                    lab.file("ops", path).toString(),
                    lab.file("node7", path).toString());
        }
        playbook = new Playbook(lab, directory, "node7", "inventory.yml");
        Files.copy(Lab.built("raftkvctl_*_all.deb"), lab.file("node7", "/home/deploy/raftkvctl.deb"));
        playbook.onAdminHost(
                "sudo dpkg --install raftkvctl.deb && raftkvctl kit import prod.kit --passphrase-file passphrase");
        List<String> members = List.of("node1", "node2", "node4", "node6");
        List<Integer> starts = playbook.starts(members);
        String secret = Files.readString(lab.file("ops", "/home/deploy/raftkv-tokens/prod/app.token"));

        playbook.succeed(NEW_SETTINGS, AFTER_REPLACEMENT, replacement());

        Files.writeString(lab.file("node7", "/home/deploy/app.token"), secret);
        playbook.onAdminHost("raftkvctl kv put app/after 1 --token-file app.token --confirm prod");
        Await.that(
                "the write is backed up",
                Duration.ofMinutes(7),
                () -> playbook.onAdminHost("raftkvctl backup status || true").contains("every change is backed up"));
        assertThat(playbook.starts(members)).isEqualTo(starts);
    }

    private static String replacement() throws Exception {
        return playbook.inventory("raftkv_nodes: {hosts: {node6: {raftkv_zone: c, raftkv_spare: true}}}");
    }

    @Test
    @Order(13)
    void shouldNotCreateEmptyClusterAfterTotalLoss() throws Exception {
        playbook.onAdminHost("raftkvctl cluster destroy --confirm prod");
        List<String> hosts = List.of("node1", "node2", "node4");
        List<Integer> starts = playbook.starts(hosts);

        assertThat(playbook.fail(AFTER_REPLACEMENT, replacement(), "--extra-vars=raftkv_confirm=prod"))
                .contains("reachable");
        assertThat(playbook.starts(hosts)).isEqualTo(starts);
    }

    /** Returns each member's ID, role and zone. */
    private static List<String> placement() throws Exception {
        return playbook.onAdminHost("raftkvctl cluster placement --quiet 2>/dev/null | grep ^node | tr -s ' '")
                .lines()
                .toList();
    }

    private static <T> T withoutWriteErrors(Callable<T> change) throws Exception {
        Path stop = lab.file("ops", "/root/stop");
        Path statuses = Files.createTempFile(directory, "writer", ".log");
        Files.deleteIfExists(stop);
        Process writer = lab.start(statuses, "exec", "ops", WRITER);
        T result;
        try {
            Await.that("the writer has started", Duration.ofMinutes(1), () -> Files.size(statuses) > 0);
            result = change.call();
            assertThat(writer.isAlive()).as("the writer is still running").isTrue();
        } finally {
            Files.createFile(stop);
            writer.waitFor();
        }
        assertThat(Files.readAllLines(statuses)).allMatch(response -> response.startsWith("20"));
        return result;
    }
}
