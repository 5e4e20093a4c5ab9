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
 * The packages on machines of their own: a cluster that was installed from the .deb, and what an administrator does to
 * it, as the ordinary user {@code deploy} with sudo. Each test leaves a cluster that serves.
 */
@Tag("release-hosts")
final class LabPackagesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String INSTALL = "sudo apt-get install --yes --allow-downgrades /root/";
    /** Another one after each start of the agent. */
    private static final String BOOT = "curl -sf http://localhost:8080/stats | jq --exit-status .node.boot_id";

    private static final String VERSION = "dpkg-query --show --showformat='${Version}' raftkv-agent";

    private static final String EARLIER = "0.9.9";
    /** Makes the package of this build once more, with its own scripts, but with the earlier jar and version. */
    private static final String EARLIER_RPM = """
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

    /** The file in /root that was installed. */
    private static String agentPackage;

    @BeforeAll
    static void installACluster() throws Exception {
        lab = Lab.up(3, LabOption.BARE, LabOption.PRODUCTION_JVM);
        // Every installation starts a warm-up run in the background. One host is enough to show that it disturbs
        // nothing.
        on("node1", "sudo systemctl mask raftkv-prepare.service");
        on("node3", "sudo systemctl mask raftkv-prepare.service");
        lab.require("install");
        agentPackage = on("node1", "cd / && sudo find root -name 'raftkv-agent_*.deb' -printf %f");
        on("node1", "curl -sf -X PUT -d kept http://localhost:8080/keys/word");
    }

    @AfterAll
    static void downLab() throws Exception {
        lab.close();
    }

    /** There is nobody to answer a question. */
    private static Lab.Ended run(String host, String script) throws Exception {
        return lab.run("exec", "lan", "ssh", "-n", "-F", lab.sshConfiguration().toString(), host, script);
    }

    /** @return what it printed */
    private static String on(String host, String script) throws Exception {
        Lab.Ended ended = run(host, script);
        assertThat(ended.status())
                .as("%s: %s: %s", host, script, ended.output())
                .isZero();
        return ended.output();
    }

    private static void awaitWord(String host) throws Exception {
        Lab.Ended word = new Lab.Ended(0, "kept");
        Await.that(
                host + " serves what was written",
                TIMEOUT,
                () -> run(host, "curl -sf http://localhost:8080/keys/word").equals(word));
    }

    @Test
    void shouldRunOnDebian12And13() throws Exception {
        assertThat(on("node1", "cat /etc/debian_version")).startsWith("12.");
        assertThat(on("node2", "cat /etc/debian_version")).startsWith("13.");
        awaitWord("node1");
        awaitWord("node2");
    }

    @Test
    void shouldServeAgainAfterAReboot() throws Exception {
        String boot = on("node2", BOOT);

        run("node2", "sudo systemctl reboot");

        Await.that("node2 has started again", TIMEOUT, () -> {
            Lab.Ended now = run("node2", BOOT);
            return now.status() == 0 && !now.output().equals(boot);
        });
        awaitWord("node2");
        assertThat(on("node2", "sudo ls /var/lib/raftkv")).doesNotContain("history");
        assertThat(on("node2", "sudo -u raftkv raftkv-agent offline past /var/lib/raftkv"))
                .containsSubsequence("STARTED", "STOPPED", "STARTED");
    }

    /** As one does that reboots. Else ssh would wait for ever, and the test above with it. */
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
        String version = on("node3", VERSION);
        String boot = on("node3", BOOT);

        on("node3", INSTALL + "next.deb");

        assertThat(on("node3", VERSION)).isEqualTo(version + "+next");
        awaitWord("node3");
        assertThat(on("node3", BOOT)).as("the running service was restarted").isNotEqualTo(boot);

        on("node3", "sudo systemctl stop raftkv");
        on("node3", INSTALL + agentPackage);

        assertThat(on("node3", VERSION)).as("back").isEqualTo(version);
        assertThat(on("node3", "systemctl is-active raftkv || true")).isEqualTo("inactive\n");
        assertThat(on("node3", "sudo tail -n 1 /etc/raftkv/config.yaml")).isEqualTo("# mine\n");
        on("node3", "sudo systemctl start raftkv");
        awaitWord("node3");
    }

    @Test
    void shouldStartWithTheAotCacheAfterAnUpdateOnJava25(@TempDir Path directory) throws Exception {
        Path java = directory.resolve("java25");
        // A packaged JDK links to files elsewhere. Some of its links dangle, so the exit code says nothing.
        new ProcessBuilder("cp", "-rL", InstalledJdks.ofVersion(25).toString(), java.toString())
                .start()
                .waitFor();
        lab.require("push", "node2", java.toString(), "/opt");
        on("node2", "echo JAVA_HOME=/opt/java25 | sudo tee -a /etc/raftkv/raftkv.env");
        // A shorter training run keeps the result independent of this machine's speed.
        on("node2", "echo JDK_JAVA_OPTIONS=-Draftkv.rehearsalRequests=500 | sudo tee -a /etc/raftkv/raftkv.env");
        try {
            on("node2", INSTALL + agentPackage + " --reinstall");

            awaitWord("node2");
            assertThat(on("node2", "sudo cat /proc/$(systemctl show --property=MainPID --value raftkv)/maps"))
                    .containsPattern("raftkv-agent-\\d+\\.aot\n");
        } finally {
            on("node2", "sudo sed -i '/^JAVA_HOME=/d; /^JDK_JAVA_OPTIONS=/d' /etc/raftkv/raftkv.env");
        }
    }

    /** As Ansible does it, or apt at night. */
    @Test
    void shouldRestartSequentiallyWhenAllNodesAreUpdatedConcurrently() throws Exception {
        List<String> boots = new ArrayList<>();
        List<Callable<String>> updates = new ArrayList<>();
        for (String node : LabOperator.NODES) {
            awaitWord(node);
            boots.add(on(node, BOOT));
            updates.add(() -> on(node, INSTALL + agentPackage + " --reinstall"));
        }
        String since = "@" + (Instant.now().getEpochSecond() + 1);

        ExecutorService atOnce = Executors.newCachedThreadPool();
        try {
            for (Future<String> update : atOnce.invokeAll(updates)) {
                assertThat(update.get()).doesNotContain("not restarted");
            }
        } finally {
            atOnce.shutdownNow();
        }

        List<String> events = new ArrayList<>();
        for (String node : LabOperator.NODES) {
            assertThat(on(node, BOOT)).as("%s was restarted", node).isNotIn(boots);
            on(
                            node,
                            "sudo journalctl --unit raftkv --output cat --since " + since
                                    + " --grep 'agent (stopping|started)'")
                    .lines()
                    .forEach(events::add);
        }
        assertThat(events.stream().sorted().map(line -> line.contains("stopping") ? "down" : "up"))
                .as("by the one clock of all hosts: %s", events)
                .containsExactly("down", "up", "down", "up", "down", "up");
    }

    /** rpm deletes the old files last, and the old jar sorts before the new one. */
    @Test
    void shouldRunTheNewVersionAfterAnUpdateWithRpm(@TempDir Path directory) throws Exception {
        Path rpm = Lab.built("raftkv-agent-*.x86_64.rpm");
        lab.require(
                "push",
                "node3",
                rpm.toString(),
                RelabeledAgent.createJar(directory, EARLIER).toString(),
                "/home/deploy");
        String version = on("node3", "curl -sf http://localhost:8080/version | jq -j .version");
        on("node3", EARLIER_RPM.formatted(rpm.getFileName(), EARLIER));
        on("node3", "sudo apt-get remove --yes raftkv-agent && sudo rpm --install --nodeps earlier/x86_64/*.rpm");
        on("node3", "sudo systemctl unmask raftkv && sudo systemctl start raftkv");
        awaitWord("node3");
        assertThat(on("node3", "curl -sf http://localhost:8080/version")).contains(EARLIER);

        on("node3", "sudo rpm --upgrade --nodeps " + rpm.getFileName());

        assertThat(on("node3", "raftkv-agent --version")).startsWith("raftkv-agent " + version + " ");
        assertThat(on("node3", "curl -sf http://localhost:8080/version | jq -j .version"))
                .isEqualTo(version);
        on("node3", "sudo rpm --erase raftkv-agent && " + INSTALL + agentPackage);
        on("node3", "sudo systemctl enable --now raftkv");
        awaitWord("node3");
    }

    @Test
    void shouldKeepDataAcrossPurgeAndReinstall() throws Exception {
        String data = "sudo sh -c 'stat --format=%i /var/lib/raftkv/*.wal'";
        String before = on("node2", data);
        on("node2", "sudo cp /etc/raftkv/config.yaml . && sudo apt-get remove --yes raftkv-agent");
        assertThat(on("node2", "sudo cat /etc/raftkv/config.yaml")).contains("node_id: node2");

        on("node2", "sudo apt-get purge --yes raftkv-agent");
        assertThat(on("node2", "ls /etc/raftkv 2>&1 || true")).contains("No such file");
        on("node2", INSTALL + agentPackage);
        on("node2", "sudo cp config.yaml /etc/raftkv/ && sudo systemctl start raftkv");

        awaitWord("node2");
        assertThat(on("node2", data)).isEqualTo(before);
    }

    /** As an old runbook says: the new program is one file, and so is the way back. */
    @Test
    void shouldPreferStandaloneBinaryOverPackagedBinary() throws Exception {
        lab.require(
                "push", "node1", Lab.PROJECT.resolve("packaging/target/kvstore").toString(), "/home/deploy");
        on("node1", "sudo systemctl stop raftkv && sudo cp kvstore /usr/local/bin/ && sudo systemctl start raftkv");
        awaitWord("node1");
        String program = "sudo cat /proc/$(systemctl show --property=MainPID --value raftkv)/environ | tr '\\0' '\\n'"
                + " | grep ^CLASSPATH=";
        assertThat(on("node1", program)).startsWith("CLASSPATH=/var/cache/raftkv/kvstore-");

        on("node1", "sudo rm /usr/local/bin/kvstore && sudo systemctl restart raftkv");

        awaitWord("node1");
        assertThat(on("node1", program)).startsWith("CLASSPATH=/usr/lib/raftkv-agent/");
    }
}
