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
    private static final String NEW_SETTINGS =
            "--extra-vars={\"raftkv_settings\": {\"cache.max_size\": 60000, \"cache.enabled\": false}}";
    private static final String NEW_HOST = "raftkv_nodes: {hosts: {node5: {raftkv_zone: a, raftkv_spare: true}}}";

    /** Writes to each node that reports that it is ready, and logs every response's status and body without a retry. */
    private static final String WRITER = """
            cd /home/deploy
            sed 's/^/Authorization: Bearer /' raftkv-tokens/prod/app.token >/root/header
            call() { curl -s -m 20 --cacert .config/raftkvctl/ca/prod/ca.pem -H @/root/header "$@"; }
            until [ -e /root/stop ]; do
                for node in node1 node2 node3; do
                    call -f -o /dev/null "https://$node:8080/ready" || continue
                    echo $(call -w '%{http_code} ' -o /root/body -X PUT -d 1 "https://$node:8080/keys/app/$node"; cat /root/body)
                done
            done
            """;

    @TempDir
    private static Path directory;

    private static Lab lab;
    private static Playbook playbook;

    @BeforeAll
    static void startBareHosts() throws Exception {
        lab = Lab.up(5, LabOption.BARE, LabOption.WORKSTATION, LabOption.PYTHON, LabOption.DEBIAN_13);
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

        String log = playbook.succeed("-vvv", "--diff");

        assertThat(playbook.onAdminHost("raftkvctl status")).contains("HEALTHY", "tolerates 1 failure");
        assertThat(placement()).containsExactly("node1 voter a", "node2 voter b", "node3 voter c", "node4 spare c");
        assertThat(lab.require("exec", "node4", "cat /etc/raftkv/config.yaml")).contains("max_size: 50000");
        playbook.onAdminHost("raftkvctl kv put app/greeting hello --token-file raftkv-tokens/prod/app.token");
        Await.that(
                "the write is backed up",
                Duration.ofMinutes(2),
                () -> playbook.onAdminHost("raftkvctl backup status || true").contains("every change is backed up"));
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
        assertThat(playbook.changes(NEW_SETTINGS, "--check")).isOne();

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
        assertThat(playbook.changes(NEW_SETTINGS, newHost, "--check")).isOne();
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
                .contains("changed=0", "node5 is a member, but is not in the inventory");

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

    @Test
    @Order(8)
    void shouldLogInAgainAndRespectProtectedContext() throws Exception {
        playbook.onAdminHost("raftkvctl context set prod --protect && echo expired >.config/raftkvctl/tokens/prod");
        String newZone = playbook.inventory("raftkv_nodes: {hosts: {node3: {raftkv_zone: d}}}");

        assertThat(playbook.fail(NEW_SETTINGS, newZone)).contains("raftkv_confirm");
        assertThat(placement()).contains("node3 spare c");

        assertThat(playbook.changes(NEW_SETTINGS, newZone, "--extra-vars=raftkv_confirm=prod"))
                .isOne();
        assertThat(placement()).contains("node3 spare d");
    }

    @Test
    @Order(9)
    void shouldNotCreateEmptyClusterAfterTotalLoss() throws Exception {
        playbook.onAdminHost("raftkvctl cluster destroy --confirm prod");
        List<Integer> starts = playbook.starts(NODES);

        assertThat(playbook.fail("--extra-vars=raftkv_confirm=prod")).contains("unreachable");

        assertThat(playbook.starts(NODES)).isEqualTo(starts);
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
        // A drain can begin between the check and the write. That response tells a client to use the next node.
        assertThat(Files.readAllLines(statuses))
                .filteredOn(response -> !response.startsWith("20"))
                .allMatch(response -> response.startsWith("503") && response.contains("\"DRAINING\""))
                .hasSizeLessThanOrEqualTo(3); // one for each node
        return result;
    }
}
