package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.ctl.testing.Await;
import io.raftkv.ctl.testing.InstalledJdks;
import io.raftkv.ctl.testing.RelabeledAgent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the packages on separate hosts. The cluster is installed from the .deb and administered by the unprivileged
 * user {@code deploy} with sudo. Each test leaves the cluster serving.
 */
@Tag("release-hosts")
final class LabPackagesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String INSTALL = "sudo apt-get install --yes --allow-downgrades /root/";
    /** Prints the agent's boot ID, which changes with every start. */
    private static final String BOOT_ID_COMMAND =
            "curl -sf http://localhost:8080/stats | jq --exit-status .node.boot_id";

    private static final String VERSION_COMMAND = "dpkg-query --show --showformat='${Version}' raftkv-agent";

    private static final String EARLIER_VERSION = "0.9.9";
    /** Rebuilds this build's RPM with the same scriptlets, but with the earlier jar and version. */
    private static final String BUILD_EARLIER_RPM = """
            set -e
            mkdir tree && rpm2archive -n - <%1$s | tar -x -C tree
            rm tree/usr/lib/raftkv-agent/lib/raftkv-agent*.jar
            cp raftkv-agent-%2$s.jar tree/usr/lib/raftkv-agent/lib/
            {
                printf 'Name: raftkv-agent\\nVersion: %2$s\\nRelease: 1\\nSummary: s\\nLicense: l\\nAutoReqProv: no\\n'
                echo %%description
                for script in pre:PREIN post:POSTIN posttrans:POSTTRANS preun:PREUN postun:POSTUN; do
                    echo "%%${script%%:*}"
                    rpm -qp --qf "%%{${script#*:}}\\n" %1$s
                done
                echo %%files
                cd tree && find . ! -type d | cut -c2- && find usr/lib/raftkv-agent -type d -printf '%%%%dir /%%p\\n'
            } >earlier.spec
            cd ~ && rpmbuild --quiet -bb --buildroot ~/tree --define "_rpmdir $HOME/earlier" \\
                --define '_binary_payload w0.ufdio' --define '_build_id_links none' earlier.spec
            """;

    private static Lab lab;

    /** The file name of the installed package in {@code /root}. */
    private static String agentPackage;

    @BeforeAll
    static void installACluster() throws Exception {
        lab = Lab.up(3, LabOption.BARE, LabOption.PRODUCTION_JVM);
        // Every installation starts a warm-up run in the background. One host is enough to show that the run causes no
        // problems.
        on("node1", "sudo systemctl mask raftkv-prepare.service");
        on("node3", "sudo systemctl mask raftkv-prepare.service");
        lab.require("install");
        agentPackage = on("node1", "cd / && sudo find root -name 'raftkv-agent_*.deb' -printf %f");
        on("node1", "curl -sf -X PUT -d kept http://localhost:8080/keys/word");
    }

    @AfterAll
    static void stopLab() throws Exception {
        lab.close();
    }

    /** Runs a script over SSH without standard input, so that no prompt can be answered. */
    private static Lab.Result run(String host, String script) throws Exception {
        return lab.run("exec", "lan", "ssh", "-n", "-F", lab.sshConfiguration().toString(), host, script);
    }

    /** Runs a script over SSH, asserts that it succeeds, and returns its output. */
    private static String on(String host, String script) throws Exception {
        Lab.Result result = run(host, script);
        assertThat(result.status())
                .as("%s: %s: %s", host, script, result.output())
                .isZero();
        return result.output();
    }

    private static void awaitServing(String host) throws Exception {
        Lab.Result expected = new Lab.Result(0, "kept");
        Await.that(
                host + " serves the test key",
                TIMEOUT,
                () -> run(host, "curl -sf http://localhost:8080/keys/word").equals(expected));
    }

    @Test
    void shouldRunOnDebian12And13() throws Exception {
        assertThat(on("node1", "cat /etc/debian_version")).startsWith("12.");
        assertThat(on("node2", "cat /etc/debian_version")).startsWith("13.");
        awaitServing("node1");
        awaitServing("node2");
    }

    @Test
    void shouldServeAgainAfterAReboot() throws Exception {
        String bootId = on("node2", BOOT_ID_COMMAND);

        run("node2", "sudo systemctl reboot");

        Await.that("node2 has started again", TIMEOUT, () -> {
            Lab.Result now = run("node2", BOOT_ID_COMMAND);
            return now.status() == 0 && !now.output().equals(bootId);
        });
        awaitServing("node2");
        assertThat(on("node2", "sudo ls /var/lib/raftkv")).doesNotContain("history");
        assertThat(on("node2", "sudo -u raftkv raftkv-agent offline past /var/lib/raftkv"))
                .containsSubsequence("STARTED", "STOPPED", "STARTED");
    }

    /**
     * Tests the lab's own {@code connect} script. If it outlived its connection, ssh and the reboot test would hang.
     */
    @Test
    void shouldCloseConnectionWhenHostClosesIt(@TempDir Path directory) throws Exception {
        Process connection = lab.start(directory.resolve("answer"), "connect", "node1", "8080");
        try {
            connection.getOutputStream().write("GET /ready HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            connection.getOutputStream().flush();

            assertThat(connection.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(directory.resolve("answer")).content().startsWith("HTTP/1.");
        } finally {
            Lab.kill(connection);
        }
    }

    @Test
    void shouldUpdateWithoutPromptingChangingConfigOrStartingStoppedService() throws Exception {
        on("node3", "echo '# mine' | sudo tee -a /etc/raftkv/config.yaml");
        on("node3", """
            sudo rm -rf next && sudo dpkg-deb --raw-extract /root/%s next &&
            sudo sed -i 's/^Version: .*/&+next/' next/DEBIAN/control &&
            sudo dpkg-deb -Znone --build next /root/next.deb""".formatted(agentPackage));
        String version = on("node3", VERSION_COMMAND);
        String bootId = on("node3", BOOT_ID_COMMAND);

        on("node3", INSTALL + "next.deb");

        assertThat(on("node3", VERSION_COMMAND)).isEqualTo(version + "+next");
        awaitServing("node3");
        assertThat(on("node3", BOOT_ID_COMMAND))
                .as("the running service was restarted")
                .isNotEqualTo(bootId);

        on("node3", "sudo systemctl stop raftkv");
        on("node3", INSTALL + agentPackage);

        assertThat(on("node3", VERSION_COMMAND))
                .as("the package was downgraded")
                .isEqualTo(version);
        assertThat(on("node3", "systemctl is-active raftkv || true")).isEqualTo("inactive\n");
        assertThat(on("node3", "sudo tail -n 1 /etc/raftkv/config.yaml")).isEqualTo("# mine\n");
        on("node3", "sudo systemctl start raftkv");
        awaitServing("node3");
    }

    @Test
    void shouldStartWithTheAotCacheAfterAnUpdateOnJava25(@TempDir Path directory) throws Exception {
        Path java = directory.resolve("java25");
        // A packaged JDK contains symlinks, some of them dangling, so the exit code of cp is ignored.
        new ProcessBuilder("cp", "-rL", InstalledJdks.ofVersion(25).toString(), java.toString())
                .start()
                .waitFor();
        lab.require("push", "node2", java.toString(), "/opt");
        on("node2", "echo JAVA_HOME=/opt/java25 | sudo tee -a /etc/raftkv/raftkv.env");
        // A shorter training run keeps the result independent of this machine's speed.
        on("node2", "echo JDK_JAVA_OPTIONS=-Draftkv.rehearsalRequests=500 | sudo tee -a /etc/raftkv/raftkv.env");
        try {
            on("node2", INSTALL + agentPackage + " --reinstall");

            awaitServing("node2");
            assertThat(on("node2", "sudo cat /proc/$(systemctl show --property=MainPID --value raftkv)/maps"))
                    .containsPattern("raftkv-agent-\\d+\\.aot\n");
        } finally {
            on("node2", "sudo sed -i '/^JAVA_HOME=/d; /^JDK_JAVA_OPTIONS=/d' /etc/raftkv/raftkv.env");
        }
    }

    /** Simulates a parallel update by Ansible or by unattended upgrades. */
    @Test
    void shouldRestartSequentiallyWhenAllNodesAreUpdatedConcurrently() throws Exception {
        List<String> bootIds = new ArrayList<>();
        List<Callable<String>> updates = new ArrayList<>();
        for (String node : LabOperator.NODES) {
            awaitServing(node);
            bootIds.add(on(node, BOOT_ID_COMMAND));
            updates.add(() -> on(node, INSTALL + agentPackage + " --reinstall"));
        }
        String since = "@" + (Instant.now().getEpochSecond() + 1);

        ExecutorService executor = Executors.newCachedThreadPool();
        try {
            for (Future<String> update : executor.invokeAll(updates)) {
                assertThat(update.get()).doesNotContain("not restarted");
            }
        } finally {
            executor.shutdownNow();
        }

        List<String> events = new ArrayList<>();
        for (String node : LabOperator.NODES) {
            assertThat(on(node, BOOT_ID_COMMAND)).as("%s was restarted", node).isNotIn(bootIds);
            on(
                            node,
                            "sudo journalctl --unit raftkv --output cat --since " + since
                                    + " --grep 'agent (stopping|started)'")
                    .lines()
                    .forEach(events::add);
        }
        assertThat(events.stream().sorted().map(line -> line.contains("stopping") ? "down" : "up"))
                .as("events in the order of the hosts' shared clock: %s", events)
                .containsExactly("down", "up", "down", "up", "down", "up");
    }

    /** rpm deletes the old files last, so both jars exist during the update, and the old jar sorts first. */
    @Test
    void shouldRunTheNewVersionAfterAnUpdateWithRpm(@TempDir Path directory) throws Exception {
        Path rpm = Lab.built("raftkv-agent-*.x86_64.rpm");
        lab.require(
                "push",
                "node3",
                rpm.toString(),
                RelabeledAgent.createJar(directory, EARLIER_VERSION).toString(),
                "/home/deploy");
        String version = on("node3", "curl -sf http://localhost:8080/version | jq -j .version");
        on("node3", BUILD_EARLIER_RPM.formatted(rpm.getFileName(), EARLIER_VERSION));
        on("node3", "sudo apt-get remove --yes raftkv-agent && sudo rpm --install --nodeps earlier/x86_64/*.rpm");
        on("node3", "sudo systemctl unmask raftkv && sudo systemctl start raftkv");
        awaitServing("node3");
        assertThat(on("node3", "curl -sf http://localhost:8080/version")).contains(EARLIER_VERSION);

        on("node3", "sudo rpm --upgrade --nodeps " + rpm.getFileName());

        assertThat(on("node3", "raftkv-agent --version")).startsWith("raftkv-agent " + version + " ");
        assertThat(on("node3", "curl -sf http://localhost:8080/version | jq -j .version"))
                .isEqualTo(version);
        on("node3", "sudo rpm --erase raftkv-agent && " + INSTALL + agentPackage);
        on("node3", "sudo systemctl enable --now raftkv");
        awaitServing("node3");
    }

    @Test
    void shouldKeepDataAcrossPurgeAndReinstall() throws Exception {
        String walInodesCommand = "sudo sh -c 'stat --format=%i /var/lib/raftkv/*.wal'";
        String before = on("node2", walInodesCommand);
        on("node2", "sudo cp /etc/raftkv/config.yaml . && sudo apt-get remove --yes raftkv-agent");
        assertThat(on("node2", "sudo cat /etc/raftkv/config.yaml")).contains("node_id: node2");

        on("node2", "sudo apt-get purge --yes raftkv-agent");
        assertThat(on("node2", "ls /etc/raftkv 2>&1 || true")).contains("No such file");
        on("node2", INSTALL + agentPackage);
        on("node2", "sudo cp config.yaml /etc/raftkv/ && sudo systemctl start raftkv");

        awaitServing("node2");
        assertThat(on("node2", walInodesCommand)).isEqualTo(before);
    }

    /** Follows the original runbook, in which an upgrade and its rollback each change a single binary. */
    @Test
    void shouldPreferStandaloneBinaryOverPackagedBinary() throws Exception {
        lab.require(
                "push", "node1", Lab.PROJECT.resolve("packaging/target/kvstore").toString(), "/home/deploy");
        on("node1", "sudo systemctl stop raftkv && sudo cp kvstore /usr/local/bin/ && sudo systemctl start raftkv");
        awaitServing("node1");
        String classPathCommand =
                "sudo cat /proc/$(systemctl show --property=MainPID --value raftkv)/environ | tr '\\0' '\\n'"
                        + " | grep ^CLASSPATH=";
        assertThat(on("node1", classPathCommand)).startsWith("CLASSPATH=/var/cache/raftkv/kvstore-");

        on("node1", "sudo rm /usr/local/bin/kvstore && sudo systemctl restart raftkv");

        awaitServing("node1");
        assertThat(on("node1", classPathCommand)).startsWith("CLASSPATH=/usr/lib/raftkv-agent/");
    }
}
