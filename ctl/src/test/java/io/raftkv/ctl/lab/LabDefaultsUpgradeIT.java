package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.host.StartGuard;
import io.raftkv.it.cluster.Await;
import io.raftkv.released.ReleasedAgent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades clusters that 1.6.0 built with its default addresses, and rolls them back, while a client on another host writes. The
 * workstation keeps raftkvctl 1.6.0, on which the printed remedies must work.
 */
@Tag("release-hosts")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class LabDefaultsUpgradeIT {
    private static final ReleasedAgent RELEASE = ReleasedAgent.V1_6_0;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Pattern CONFIG_APPLY = Pattern.compile("raftkvctl config apply .*");
    private static final String INSTALL =
            "DEBIAN_FRONTEND=noninteractive apt-get install --yes --allow-downgrades /root/";
    /** Tries the nodes in turn, and reports a write that none has accepted for ten seconds. */
    private static final String WRITER = """
            for ((key = 0; ; key++)); do
                until=$((SECONDS + 10))
                for ((try = key; ; try++)); do
                    ! curl -skfo /dev/null -m 2 -H "Authorization: Bearer $2" -X PUT -d 1 "$1://node$((try % 3 + 1)):8080/keys/w/$key" || break
                    ((SECONDS < until)) || { echo "no node accepted w/$key"; continue 2; }
                done
                echo "w/$key"
                read -rt 0.2 <> <(:) || :
            done
            """;

    @TempDir
    private Path directory;

    private Lab lab;
    private Path next;
    private Process writer;
    private String scheme;
    private String token = "none";

    @BeforeEach
    void startHosts() throws Exception {
        lab = Lab.up(RELEASE, 3, LabOption.WORKSTATION);
        next = Lab.built("raftkv-agent_*_amd64.deb");
        for (String host : List.of("ops", "node1", "node2", "node3")) {
            Files.copy(RELEASE.debianPackage(), lab.file(host, "/root/released.deb"));
            Files.copy(next, lab.file(host, "/root/next.deb"));
        }
    }

    @AfterEach
    void stopHosts() throws Exception {
        if (writer != null) {
            Lab.kill(writer);
        }
        lab.close();
    }

    @Test
    void shouldUpgradeASecuredClusterWithoutAStep() throws Exception {
        create("secured");
        startWriter("https", true);

        ops("raftkvctl upgrade run --package next.deb --no-backup --yes");
        requireServing(false);

        ops("raftkvctl upgrade rollback --yes");
        requireServing(true);
    }

    @Test
    void shouldStopAptUntilAnUnsecuredNodeHasExplicitAddresses() throws Exception {
        create("unsecured");
        startWriter("http", false);

        for (String node : LabOperator.NODES) {
            Lab.Result refused = lab.run("exec", node, INSTALL + "next.deb");
            assertThat(refused.status()).as(refused.output()).isNotZero();
            if (node.equals("node1")) {
                lab.require("crash", node);
                lab.require("boot", node);
                requireServing(true);
            }
            followRemedy(refused.output(), 1);
            lab.require("exec", node, INSTALL + "next.deb");
        }
        requireServing(false);

        for (String node : LabOperator.NODES) {
            lab.require("exec", node, INSTALL + "released.deb");
        }
        requireServing(true);
    }

    @Test
    void shouldStopRpmBeforeItReplacesTheProgram() throws Exception {
        Files.copy(Lab.built("raftkv-agent-*.x86_64.rpm"), lab.file("node1", "/root/next.rpm"));
        lab.require("exec", "node1", "systemctl start raftkv");

        Lab.Result refused = lab.run("exec", "node1", "rpm --upgrade --nodeps /root/next.rpm");

        assertThat(refused.status()).isNotZero();
        assertThat(refused.output()).contains("--set server.http_addr=0.0.0.0:8080");
        assertThat(lab.require("exec", "node1", "raftkv-agent --version")).contains("1.6.0");
    }

    @Test
    void shouldUpdateAHostWhoseAgentHasNeverRunOrIsBeingRebuilt() throws Exception {
        lab.require("exec", "node1", INSTALL + "next.deb");

        String guard = "/etc/systemd/system/raftkv.service.d/" + StartGuard.FILE_NAME;
        lab.require("exec", "node2", "mkdir /var/lib/raftkv/raft");
        assertThat(lab.run("exec", "node2", INSTALL + "next.deb").output()).contains("the update was stopped");
        lab.require("exec", "node2", "install -D /dev/null " + guard + " && " + INSTALL + "next.deb");
    }

    @Test
    void shouldRefuseTheUpgradeUntilARaftPortWithoutTlsHasAnExplicitAddress() throws Exception {
        create("unsecured");
        ops("raftkvctl access enable --plain --anyway --yes");
        startWriter("http", true);
        String upgrade = "raftkvctl upgrade run --package next.deb --no-backup --yes";
        assertThat(lab.run("exec", "ops", "cd /root && " + upgrade).output()).contains("raft.raft_addr=0.0.0.0:7000");

        Files.copy(Lab.built("raftkvctl_*_all.deb"), lab.file("ops", "/root/ctl.deb"));
        String current = "ctl/usr/lib/raftkvctl/bin/";
        Lab.Result refused =
                lab.run("exec", "ops", "cd /root && dpkg-deb --extract ctl.deb ctl && " + current + upgrade);
        assertThat(refused.status()).as(refused.output()).isEqualTo(ExitCode.REFUSED.value());
        assertThat(refused.output()).doesNotContain("server.http_addr");
        requireServing(true);

        followRemedy(refused.output(), 3);
        ops(current + upgrade);
        requireServing(false);

        ops(current + "raftkvctl upgrade rollback --yes");
        requireServing(true);
    }

    private String ops(String script) throws Exception {
        return lab.require("exec", "ops", "cd /root && " + script);
    }

    private void create(String access) throws Exception {
        ops("raftkvctl cluster create node1 node2 node3 --name lab --package released.deb --yes --access " + access);
    }

    private void startWriter(String urlScheme, boolean withToken) throws Exception {
        scheme = urlScheme;
        if (withToken) {
            token =
                    ops("raftkvctl token create writer --write w/ --out writer.token >/dev/null 2>&1 && cat writer.token")
                            .strip();
        }
        writer = lab.start(directory.resolve("writes"), "exec", "lan", "bash", "-c", WRITER, "writer", scheme, token);
    }

    private void followRemedy(String refusal, int nodes) throws Exception {
        assertThat(refusal).contains("raftkvctl access enable");
        List<String> commands =
                CONFIG_APPLY.matcher(refusal).results().map(MatchResult::group).toList();
        assertThat(commands).as(refusal).hasSize(nodes);
        ops("raftkvctl wait --for=healthy --timeout 3m");
        for (String command : commands) {
            ops(command + " --yes");
        }
    }

    /** Every node serves the client, no write has waited for ten seconds, and none is lost. */
    private void requireServing(boolean released) throws Exception {
        ops("raftkvctl wait --for=healthy --timeout 3m");
        Path writes = directory.resolve("writes");
        int before = Files.readAllLines(writes).size();
        Await.that(
                "the client writes", TIMEOUT, () -> Files.readAllLines(writes).size() > before + 3);
        for (String node : LabOperator.NODES) {
            String curl = "curl -skf -H 'Authorization: Bearer " + token + "' " + scheme + "://" + node + ":8080";
            assertThat(lab.require("exec", "lan", curl + "/keys/w/0")).isEqualTo("1");
            assertThat(lab.require("exec", "lan", curl + "/version").contains('"' + RELEASE.version() + '"'))
                    .isEqualTo(released);
        }
        List<String> reported = Files.readAllLines(writes);
        assertThat(ops("raftkvctl kv list w/ -o name").lines()).containsAll(reported);
    }
}
