package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host without data must not start an empty cluster, whether it awaits a recovery or was reinstalled. */
final class LabStartGuardIT {
    @TempDir
    private Path directory;

    private LabOperator operator;

    @Test
    @Tag("weekly-hosts")
    void shouldKeepWaitingHostsStopped() throws Exception {
        verifyInterruptedRecoveryWith(Lab.built("raftkv-agent_*_amd64.deb"));
    }

    @Test
    @Tag("weekly-hosts")
    void shouldRefuseToStartAReinstalledMember() throws Exception {
        try (Lab lab = Lab.up(3, LabOption.DEBIAN_13)) {
            operator = LabOperator.account(lab, directory, "alice");
            run("cluster create node1 node2 node3 --name prod --access secured --yes --package "
                    + Lab.built("raftkv-agent_*_amd64.deb"));
            run("kv put kept 1");
            run("node stop node3 --yes");
            lab.require("exec", "node3", "systemctl mask raftkv");
            assertThat(operator.ctl("node", "restart", "--all", "--yes").output())
                    .contains("masked");
            lab.require("exec", "node3", "systemctl unmask raftkv");
            reinstall(lab, "node3");

            String restart = operator.unfinished();
            assertThat(operator.expect(ExitCode.REFUSED, "op", "resume", restart))
                    .contains("node3 was not started", "op abort --as-it-stands " + restart);
            run("op abort --yes --as-it-stands " + restart);

            assertThat(operator.expect(ExitCode.REFUSED, "node", "start", "node3"))
                    .contains("default configuration", "raftkvctl doctor");
            assertThat(operator.expect(ExitCode.REFUSED, "node", "restart", "--all", "--yes"))
                    .contains("node3 was not started");

            lab.require("exec", "node1", "systemctl stop raftkv");
            lab.require("exec", "node2", "systemctl stop raftkv");
            assertThat(operator.expect(ExitCode.REFUSED, "node", "start", "node3"))
                    .contains("default configuration");
            run("node start node1");
            run("node start node2");

            assertThat(operator.ctl("doctor", "--fix", "--yes").output())
                    .doesNotContain("start the service of node3")
                    .containsSubsequence("NOT_CONFIGURED", "try: raftkvctl replace node3");
            lab.run("exec", "node3", "systemctl start --no-block raftkv");
            run("replace node3 --yes");

            assertThat(operator.succeed("node", "start", "node3")).contains("service running  agent up");
            assertThat(operator.keys()).containsExactly("kept");
        }
    }

    /** A reinstalled node refuses to start only if running members contact it. Otherwise, doctor has to detect it. */
    @Test
    @Tag("release-hosts")
    void shouldNotLeaveAnEmptyStoreOnAMembersAddress() throws Exception {
        try (Lab lab = Lab.up(3, LabOption.DEBIAN_13)) {
            operator = LabOperator.account(lab, directory, "alice");
            run("cluster create node1 node2 node3 --name prod --access secured --yes --package "
                    + Lab.built("raftkv-agent_*_amd64.deb"));
            run("kv put kept 1");
            reinstall(lab, "node3");

            assertThat(lab.run("exec", "node3", "systemctl enable --now raftkv").status())
                    .isNotZero();
            assertThat(operator.expect(ExitCode.UNHEALTHY, "doctor"))
                    .containsSubsequence(
                            "FAIL NOT_CONFIGURED node3", "systemctl disable --now", "raftkvctl replace node3");

            lab.require("exec", "node1", "systemctl stop raftkv");
            lab.require("exec", "node2", "systemctl stop raftkv");
            lab.require("exec", "node3", "systemctl restart raftkv");
            assertThat(operator.expect(ExitCode.UNHEALTHY, "doctor", "-o", "name"))
                    .startsWith("STANDALONE_NODE");

            lab.require("exec", "node3", "systemctl disable --now raftkv");
            assertThat(operator.expect(ExitCode.UNHEALTHY, "doctor", "--fix", "--yes"))
                    .contains("raftkvctl node start node1 && raftkvctl node start node2");
            run("node start node1");
            run("node start node2");
            run("wait --for=leader");
            assertThat(lab.run("exec", "node3", "systemctl is-active raftkv").output())
                    .contains("inactive");
            run("replace node3 --yes");
            run("wait --for=healthy");
            assertThat(operator.keys()).containsExactly("kept");
        }
    }

    @Test
    @Tag("weekly-hosts")
    void shouldRecoverASoleNodeThatWasReinstalledDuringARestart() throws Exception {
        Path backup = directory.resolve("backup.tar.gz");
        String options = " --name prod --access secured --yes --package " + Lab.built("raftkv-agent_*_amd64.deb");
        try (Lab lab = Lab.up(1, LabOption.DEBIAN_13)) {
            operator = LabOperator.account(lab, directory, "alice");
            run("cluster create node1" + options);
            run("kv put kept 1");
            run("backup create " + backup);
            String restart = interruptRestart(lab, "prod");
            reinstall(lab, "node1");

            assertThat(operator.expect(ExitCode.REFUSED, "op", "resume", restart))
                    .contains("node1 was not started", "--as-it-stands " + restart, "runbook show total-loss");
            assertThat(operator.succeed("op", "abort", "--yes", restart)).contains("runbook show total-loss");
            assertThat(lab.run("exec", "node1", "systemctl is-active raftkv").output())
                    .contains("inactive");

            run("recover cluster node1" + options + " --backup " + backup);
            assertThat(operator.keys()).containsExactly("kept");
        }
    }

    @Test
    @Tag("weekly-hosts")
    void shouldResumeTheRestartOfAStandaloneNodeWithTheDefaultConfiguration() throws Exception {
        try (Lab lab = Lab.up(1, LabOption.DEBIAN_13)) {
            operator = LabOperator.account(lab, directory, "alice");
            reinstall(lab, "node1");
            lab.require("exec", "node1", "echo RAFTKV_SERVER__HTTP_ADDR=0.0.0.0:8080 >>/etc/raftkv/raftkv.env");
            run("context add solo --node id=node1,http=http://node1:8080,ssh=node1,sudo=true");
            run("node start node1");
            run("kv put kept 1");

            run("op resume " + interruptRestart(lab, "solo"));

            lab.require("exec", "node1", """
                    systemctl stop raftkv && mv /var/lib/raftkv /var/lib/moved && install -d -o raftkv -g raftkv /var/lib/raftkv &&
                        mv /var/lib/moved /var/lib/raftkv && echo RAFTKV_STORAGE__DATA_DIR=/var/lib/raftkv/moved >>/etc/raftkv/raftkv.env
                    """);
            run("node start node1");
            run("op resume " + interruptRestart(lab, "solo"));
            assertThat(operator.keys()).containsExactly("kept");
        }
    }

    @Test
    @Tag("weekly-hosts")
    void shouldRepeatARestoreWhoseBootstrapNodeWasReinstalled() throws Exception {
        Path backup = directory.resolve("backup.tar.gz");
        try (Lab lab = Lab.up(3, LabOption.DEBIAN_13)) {
            operator = LabOperator.account(lab, directory, "alice");
            run("cluster create node1 node2 node3 --name prod --access secured --yes --package "
                    + Lab.built("raftkv-agent_*_amd64.deb"));
            run("kv put kept 1");
            run("backup create " + backup);
            operator.killAfterOutput("node2: set its data aside", "restore", "run", "--yes", backup.toString());
            reinstall(lab, "node1");

            String restore = operator.unfinished();
            assertThat(operator.expect(ExitCode.REFUSED, "op", "resume", restore))
                    .containsSubsequence("node1 was not started", "--as-it-stands " + restore, "--without node1");
            run("op abort --yes --as-it-stands " + restore);
            run("restore run --yes --without node1 " + backup);
            assertThat(operator.ctl("doctor").output()).contains("raftkvctl replace node1");
            run("replace node1 --yes");

            assertThat(operator.succeed("status")).contains("HEALTHY", "voters 3");
            assertThat(operator.keys()).containsExactly("kept");
        }
    }

    /** Makes the restart of a cluster's sole node fail after the stop, and returns the unfinished operation's ID. */
    private String interruptRestart(Lab lab, String cluster) throws Exception {
        lab.require("exec", "node1", "systemctl mask raftkv");
        assertThat(operator.ctl("node", "restart", "--all", "--confirm", cluster)
                        .output())
                .contains("masked");
        lab.require("exec", "node1", "systemctl unmask raftkv");
        return operator.unfinished();
    }

    /** Removes every trace of the agent from a host, and installs the package manually. */
    private static void reinstall(Lab lab, String node) throws Exception {
        Path agent = Lab.built("raftkv-agent_*_amd64.deb");
        lab.require("push", node, agent.toString(), "/tmp");
        lab.require("exec", node, """
                dpkg --purge raftkv-agent &&
                    rm -rf /etc/raftkv /etc/systemd/system/raftkv.service.d /var/lib/*raftkv* /var/lib/.*raftkv* &&
                    dpkg --install /tmp/%s
                """.formatted(agent.getFileName()));
    }

    /** Interrupts a recovery, starts and reboots its hosts, and loses its bootstrap host. */
    private void verifyInterruptedRecoveryWith(Path agent) throws Exception {
        Path backup = directory.resolve("backup.tar.gz");
        String options = " --name prod --access secured --yes --package " + agent;
        String recover = "recover cluster" + options + " --backup " + backup;
        try (Lab lab = Lab.up(3, LabOption.DEBIAN_13, LabOption.BARE)) {
            operator = LabOperator.account(lab, directory, "alice");
            run("cluster create node1" + options);
            run("kv put kept 1");
            run("backup create " + backup);
            run("cluster destroy --confirm prod");

            operator.killAfterOutput("node3: install raftkv-agent", words(recover + " node1 node2 node3"));
            String id = operator.unfinished();
            assertCannotStart(lab, "node2", id);

            operator.killAfterOutput("node3: write the configuration", "op", "resume", id);
            lab.require("crash", "node1");
            String failure = operator.ctl("op", "resume", id).output();
            run("op abort --yes --as-it-stands " + id);
            assertThat(lab.run("exec", "node3", "systemctl start raftkv").status())
                    .isNotZero();
            run(recover + " node2 node3");
            assertThat(operator.keys()).containsExactly("kept");

            run("kv put later 2");
            lab.require("exec", "node3", "sed -i s/node2:8080/node1:8080/ /etc/raftkv/config.yaml");
            run("restore run --yes " + backup);
            assertThat(operator.keys()).containsExactly("kept");
            assertThat(lab.require("exec", "node2", "systemctl cat raftkv; ls /var/lib/raftkv"))
                    .doesNotContain("start-guard", "restoring-");
            assertThat(failure).contains("op abort --as-it-stands " + id, "recover cluster node2 node3");
        }
    }

    private void assertCannotStart(Lab lab, String node, String operation) throws Exception {
        String reason = "waiting for a recovery (operation " + operation + ")";
        assertThat(operator.expect(ExitCode.REFUSED, "node", "start", node)).contains(reason, "op resume " + operation);
        assertThat(lab.run("exec", node, "systemctl start raftkv").output()).contains("Assertion failed");

        lab.require("exec", node, "systemctl enable raftkv && sync -f /etc");
        lab.require("crash", node);
        lab.require("boot", node);
        assertThat(lab.run("exec", node, "systemctl is-system-running --wait; systemctl status --full raftkv")
                        .output())
                .contains(reason, "inactive (dead)", "start assertion failed");
        assertThat(lab.require("exec", node, "ls /var/lib/raftkv")).isBlank();
    }

    private void run(String line) throws Exception {
        operator.succeed(words(line));
    }

    private static String[] words(String line) {
        return line.split(" ", -1);
    }
}
