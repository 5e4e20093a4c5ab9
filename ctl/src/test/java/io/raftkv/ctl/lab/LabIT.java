package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.HostConnector;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.host.HostFileSpec;
import io.raftkv.ctl.base.host.HostProblem;
import io.raftkv.ctl.base.host.HostService;
import io.raftkv.ctl.base.host.LogQuery;
import io.raftkv.ctl.base.host.ServiceState;
import io.raftkv.ctl.base.host.SystemdService;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests host and service operations over OpenSSH, as the unprivileged user {@code deploy} with sudo. */
@Tag("weekly-hosts")
final class LabIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /** The time within which a failure must be reported. The limit is generous because the machine may be busy. */
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(40);

    private static Lab lab;

    @TempDir
    private Path directory;

    private HostConnector hosts;

    @BeforeAll
    static void startLab() throws Exception {
        lab = Lab.upCluster(LabOption.SMALL_DATA_DISKS);
    }

    @AfterAll
    static void stopLab() throws Exception {
        lab.close();
    }

    @BeforeEach
    void openHosts() {
        hosts = hosts(lab.sshConfiguration());
    }

    @AfterEach
    void closeHosts() {
        hosts.close();
    }

    private static HostConnector hosts(Path configuration) {
        return new HostConnector(Map.of(HostConnector.SSH_CONFIG, configuration.toString()), node -> Optional.empty());
    }

    private static NodeEntry node(String id, boolean sudo) {
        return new NodeEntry(id, "http://" + id + ":8080", Optional.of(id), Optional.empty(), Optional.empty(), sudo);
    }

    private Host host(String id) {
        return hosts.host(node(id, true));
    }

    private HostService service(String id) {
        return hosts.service(node(id, true));
    }

    private static void assertProblem(HostProblem problem, ThrowingCallable action) {
        long start = System.nanoTime();
        assertThatThrownBy(action)
                .isInstanceOfSatisfying(
                        HostException.class,
                        failure -> assertThat(failure.problem())
                                .as(failure.getMessage())
                                .isEqualTo(problem));
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(FAILURE_TIMEOUT);
    }

    @Test
    void shouldStopAndStartAServiceAndReadItsJournal() {
        HostService service = service("node3");
        assertThat(service.status().state()).isEqualTo(ServiceState.RUNNING);

        service.stop(TIMEOUT);
        assertThat(service.status().isDown()).isTrue();
        assertThat(service.status().pid()).isEmpty();
        service.stop(TIMEOUT);
        service.start(TIMEOUT);
        service.start(TIMEOUT);

        assertThat(service.status().state()).isEqualTo(ServiceState.RUNNING);
        List<String> lines = new ArrayList<>();
        service.log(new LogQuery(Optional.of(Duration.ofHours(1)), 200, false), lines::add);
        assertThat(lines).isNotEmpty().anyMatch(line -> line.contains("Started") && line.contains("raftkv.service"));
        assertProblem(HostProblem.SERVICE_UNKNOWN, () -> new SystemdService(host("node3"), "nosuch").start(TIMEOUT));
    }

    @Test
    void shouldReadAndWriteRootOnlyFiles() throws Exception {
        String configuration =
                new String(host("node1").read("/etc/raftkv/config.yaml", 1 << 16), StandardCharsets.UTF_8);
        assertThat(configuration).contains("node_id: node1");
        Path changed = Files.writeString(directory.resolve("config"), configuration + "# changed\n");

        host("node1")
                .copy(
                        changed,
                        new HostFileSpec("/etc/raftkv/config.yaml", "0640", Optional.of("root:raftkv")),
                        TIMEOUT);

        assertThat(host("node1")
                        .run(HostCommand.of("stat", "--format=%U:%G %a", "/etc/raftkv/config.yaml")
                                .asRoot(true))
                        .text())
                .isEqualTo("root:raftkv 640\n");
        assertThat(lab.require("exec", "node1", "tail", "-1", "/etc/raftkv/config.yaml"))
                .isEqualTo("# changed\n");
    }

    @Test
    void shouldReportFullDisk() throws Exception {
        Path big = Files.write(directory.resolve("big"), new byte[4 << 20]);
        lab.require("disk", "node2", "fill", "1024");
        try {
            assertProblem(
                    HostProblem.HOST_DISK_FULL,
                    () -> host("node2").copy(big, HostFileSpec.of("/var/lib/raftkv/big", "0600"), TIMEOUT));
            assertThat(lab.require("exec", "node2", "ls", "/var/lib/raftkv")).doesNotContain("big");
        } finally {
            lab.require("disk", "node2", "free");
        }
    }

    @Test
    void shouldReportSudoRefusal() throws Exception {
        Path guest = lab.sshConfiguration(directory, "guest", "", "");
        try (HostConnector asGuest = hosts(guest)) {
            assertProblem(
                    HostProblem.SUDO_REFUSED,
                    () -> asGuest.service(node("node1", true)).stop(TIMEOUT));
            assertProblem(
                    HostProblem.SUDO_REFUSED,
                    () -> asGuest.host(node("node1", true)).read("/etc/raftkv/config.yaml", 1 << 16));
        }
        try (HostConnector asGuest = hosts(guest)) {
            assertProblem(
                    HostProblem.HOST_ACCESS_DENIED,
                    () -> asGuest.service(node("node1", false)).stop(TIMEOUT));
            assertProblem(
                    HostProblem.HOST_ACCESS_DENIED,
                    () -> asGuest.service(node("node1", false)).log(LogQuery.last(1), line -> {}));
            assertThat(asGuest.service(node("node1", false)).status().state()).isEqualTo(ServiceState.RUNNING);
        }
    }

    @Test
    void shouldFailAuthenticationWithWrongKey() throws Exception {
        Path key = directory.resolve("stranger");
        new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key.toString())
                .start()
                .waitFor();
        try (HostConnector unauthorized = hosts(lab.sshConfiguration(directory, "deploy", Lab.KEY, key.toString()))) {
            assertProblem(
                    HostProblem.HOST_ACCESS_DENIED,
                    () -> unauthorized.host(node("node1", true)).run(HostCommand.of("true")));
        }
    }

    @Test
    void shouldReportUnreachableHostAndReconnectAfterBoot() throws Exception {
        host("node3").run(HostCommand.of("true"));
        lab.require("crash", "node3");
        try {
            assertProblem(HostProblem.HOST_UNREACHABLE, () -> service("node3").start(TIMEOUT));
            assertProblem(HostProblem.HOST_UNREACHABLE, () -> service("node3").status());
        } finally {
            lab.require("boot", "node3");
        }
        assertThat(host("node3").run(HostCommand.of("hostname")).text()).isEqualTo("node3\n");
    }

    @Test
    void shouldTimeOutOnHungHost() throws Exception {
        host("node2").run(HostCommand.of("true"));
        lab.require("freeze", "node2");
        try {
            assertProblem(
                    HostProblem.HOST_TIMEOUT,
                    () -> host("node2").run(HostCommand.of("true").withTimeout(Duration.ofSeconds(2))));
            assertProblem(HostProblem.HOST_UNREACHABLE, () -> host("node2").run(HostCommand.of("true")));
        } finally {
            lab.require("freeze", "node2", "off");
        }
        assertThat(host("node2").run(HostCommand.of("true")).isSuccess()).isTrue();
    }

    @Test
    void shouldStopAndStartANodeByTheCommandLine() throws Exception {
        LabOperator operator = LabOperator.of(lab, directory);
        String leader = operator.succeed("leader", "show", "-o", "name").strip();

        assertThat(operator.succeed("node", "stop", leader, "--yes")).contains("service stopped  agent down");
        assertThat(operator.succeed("node", "list")).containsPattern(leader + " .* down ");
        assertThat(operator.succeed("node", "describe", leader)).contains("stopped, inactive (dead)");
        assertThat(operator.succeed("node", "start", leader)).contains("service running  agent up");
        assertThat(operator.succeed("node", "logs", leader, "--lines", "5").lines())
                .hasSize(5);
    }
}
