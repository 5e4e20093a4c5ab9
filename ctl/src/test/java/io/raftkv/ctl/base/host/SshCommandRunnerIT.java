package io.raftkv.ctl.base.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.output.ShellCommandTest;
import io.raftkv.ctl.testing.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link SshCommandRunner} with the system's ssh client and a real sshd. */
final class SshCommandRunnerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private static Path home;

    /** The runtime directory for control sockets. Its path is as long as a typical {@code /run/user/1000}. */
    private static Path runtimeDirectory;

    private static SshServer server;
    private static String knownHosts;

    @TempDir
    private Path directory;

    @BeforeAll
    static void startServer() throws Exception {
        server = SshServer.start(home);
        knownHosts = server.writeKnownHosts("host");
        runtimeDirectory = Files.createDirectory(
                Path.of(String.format("/tmp/%09d", ProcessHandle.current().pid())));
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
        Files.delete(runtimeDirectory);
    }

    private static HostConnector hosts(Path configuration) {
        return new HostConnector(
                Map.of(
                        HostConnector.SSH_CONFIG,
                        configuration.toString(),
                        "XDG_RUNTIME_DIR",
                        runtimeDirectory.toString()),
                node -> Optional.empty());
    }

    private static HostConnector hosts() throws Exception {
        return hosts(server.clientConfiguration("user", knownHosts, server.port()));
    }

    private static NodeEntry node(String ssh) {
        return new NodeEntry("node1", "http://node1:8080", Optional.of(ssh), Optional.empty(), Optional.empty(), false);
    }

    private static void assertProblem(HostProblem problem, ThrowingCallable action) {
        assertThatThrownBy(action)
                .isInstanceOfSatisfying(
                        HostException.class,
                        failure -> assertThat(failure.problem())
                                .as(failure.getMessage())
                                .isEqualTo(problem));
    }

    @Test
    void shouldPassHostileArgumentsUnchanged() throws Exception {
        List<String> arguments = new ArrayList<>(List.of("printf", "%s\\0"));
        arguments.addAll(ShellCommandTest.HOSTILE);
        try (HostConnector hosts = hosts()) {
            CommandOutcome outcome =
                    hosts.host(node("node1")).run(new HostCommand(arguments, false, CommandInput.EMPTY, TIMEOUT));

            assertThat(List.of(outcome.text().split("\0", -1)).subList(0, ShellCommandTest.HOSTILE.size()))
                    .isEqualTo(ShellCommandTest.HOSTILE);
        }
    }

    @Test
    void shouldSeparateExitStatusStdoutAndStderr() throws Exception {
        try (HostConnector hosts = hosts()) {
            CommandOutcome outcome = hosts.host(node("node1"))
                    .run(HostCommand.of("sh", "-c", "cat; echo out; echo token=hunter22 >&2; exit 7")
                            .withInput(in -> in.write("given\n".getBytes(StandardCharsets.UTF_8))));

            assertThat(outcome.exitStatus()).isEqualTo(7);
            assertThat(outcome.text()).isEqualTo("given\nout\n");
            assertThat(outcome.errors()).isEqualTo("token=[redacted]");
            assertThat(hosts.host(node("node1"))
                            .run(HostCommand.of("sh", "-c", "exit 255"))
                            .exitStatus())
                    .as("a remote command's status 255 is not mistaken for an ssh failure")
                    .isEqualTo(255);
            assertProblem(
                    HostProblem.COMMAND_NOT_FOUND,
                    () -> hosts.host(node("node1")).run(HostCommand.of("no-such-program")));
        }
    }

    @Test
    void shouldShareOneConnectionAndLeaveNothingBehind() throws Exception {
        long before = server.logins();
        String sockets;
        try (HostConnector hosts = hosts()) {
            Host host = hosts.host(node("node1"));
            for (int i = 0; i < 5; i++) {
                host.run(HostCommand.of("true"));
            }
            assertThat(server.logins() - before).isEqualTo(1);
            sockets = socketDirectories();
            assertThat(sockets).isNotEmpty();
        }
        assertThat(socketDirectories()).isNotEqualTo(sockets).doesNotContain(ownPrefix());
        Await.that(
                "the shared connection to close", TIMEOUT, () -> !commandLines().contains(ownPrefix()));
    }

    private static String ownPrefix() {
        return "raftkvctl-ssh-" + ProcessHandle.current().pid() + "-";
    }

    private static String socketDirectories() throws Exception {
        try (var entries = Files.list(runtimeDirectory)) {
            return entries.map(Path::toString)
                    .filter(name -> name.contains(ownPrefix()))
                    .sorted()
                    .toList()
                    .toString()
                    .replace("[]", "");
        }
    }

    private static String commandLines() {
        StringBuilder all = new StringBuilder();
        ProcessHandle.allProcesses()
                .forEach(process -> all.append(process.info().commandLine().orElse("")));
        return all.toString();
    }

    @Test
    void shouldCopyAndReadBack() throws Exception {
        byte[] content = new byte[3 << 20];
        new Random(1).nextBytes(content);
        Path source = Files.write(directory.resolve("source"), content);
        Path target = directory.resolve("it's a \"target\" $(x)");
        try (HostConnector hosts = hosts()) {
            Host host = hosts.host(node("node1"));
            host.copy(source, HostFileSpec.of(target.toString(), "0600"), TIMEOUT);

            assertThat(host.read(target.toString(), 4 << 20)).isEqualTo(content);
            assertProblem(HostProblem.HOST_FILE_NOT_FOUND, () -> host.read("/no/such/file", 1));
            assertProblem(
                    HostProblem.HOST_FILE_NOT_FOUND,
                    () -> host.copy(source, HostFileSpec.of("/no/such/directory/file", "0600"), TIMEOUT));
        }
    }

    @Test
    void shouldKeepTheOldFileWhenTheConnectionBreaks() throws Exception {
        Path source = Files.write(directory.resolve("source"), new byte[8 << 20]);
        Path target = Files.writeString(directory.resolve("target"), "old");
        try (CuttingProxy proxy = new CuttingProxy(server.port(), 2 << 20);
                HostConnector hosts = hosts(server.clientConfiguration("user", knownHosts, proxy.port()))) {
            Host host = hosts.host(node("node1"));

            assertProblem(
                    HostProblem.HOST_UNREACHABLE,
                    () -> host.copy(source, HostFileSpec.of(target.toString(), "0600"), TIMEOUT));
        }
        Await.that("the partial file to be deleted", TIMEOUT, () -> {
            try (var files = Files.list(directory)) {
                return files.count() == 2;
            }
        });
        assertThat(target).hasContent("old");
    }

    @Test
    void shouldFailAuthenticationWithWrongKey() throws Exception {
        try (HostConnector hosts = hosts(server.clientConfiguration("unknown", knownHosts, server.port()))) {
            assertProblem(
                    HostProblem.HOST_ACCESS_DENIED,
                    () -> hosts.host(node("node1")).run(HostCommand.of("true")));
        }
    }

    @Test
    void shouldRejectUnknownHostKeyRegardlessOfUserConfig() throws Exception {
        try (HostConnector hosts = hosts(server.clientConfiguration("user", "nobody", server.port()))) {
            assertProblem(
                    HostProblem.HOST_KEY_UNKNOWN,
                    () -> hosts.host(node("node1")).run(HostCommand.of("true")));
        }
        assertThat(home.resolve("nobody")).doesNotExist();
    }

    @Test
    void shouldRejectChangedHostKey() throws Exception {
        String other = server.writeKnownHosts("unknown");
        try (HostConnector hosts = hosts(server.clientConfiguration("user", other, server.port()))) {
            assertProblem(
                    HostProblem.HOST_KEY_CHANGED,
                    () -> hosts.host(node("node1")).run(HostCommand.of("true")));
        }
    }

    @Test
    void shouldTimeOutHungCommandAndRemainUsable() throws Exception {
        try (HostConnector hosts = hosts()) {
            Host host = hosts.host(node("node1"));
            host.run(HostCommand.of("true"));
            long start = System.nanoTime();

            assertProblem(
                    HostProblem.HOST_TIMEOUT,
                    () -> host.run(HostCommand.of("sleep", "97").withTimeout(Duration.ofSeconds(1))));

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(15));
            assertThat(host.run(HostCommand.of("echo", "on")).text()).isEqualTo("on\n");
        }
    }

    @Test
    void shouldTimeOutWhenHostAcceptsButNeverResponds() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                HostConnector hosts = hosts(server.clientConfiguration("user", knownHosts, silent.getLocalPort()))) {
            Host host = hosts.host(node("node1"));
            long start = System.nanoTime();

            assertProblem(HostProblem.HOST_UNREACHABLE, () -> host.run(HostCommand.of("true")));
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .isBetween(Duration.ofSeconds(8), Duration.ofSeconds(25));
            assertProblem(
                    HostProblem.HOST_TIMEOUT,
                    () -> host.run(HostCommand.of("true").withTimeout(Duration.ofMillis(500))));
        }
    }

    @Test
    void shouldReportUnreachableHost() throws Exception {
        try (HostConnector hosts = hosts(server.clientConfiguration("user", knownHosts, SshServer.freePort()))) {
            assertProblem(
                    HostProblem.HOST_UNREACHABLE,
                    () -> hosts.host(node("node1")).run(HostCommand.of("true")));
        }
        try (HostConnector hosts = hosts()) {
            assertProblem(
                    HostProblem.HOST_UNREACHABLE,
                    () -> hosts.host(node("no-such-host.invalid")).run(HostCommand.of("true")));
        }
    }

    @Test
    void shouldNotInterpretHostNameAsOption() {
        assertThatThrownBy(() -> node("-oProxyCommand=touch pwned")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> node("n1\n-v")).isInstanceOf(IllegalArgumentException.class);
        SshCommandRunner ssh = new SshCommandRunner(
                "n", "n1", Optional.empty(), Optional.empty(), SshConnectionPool.open("ssh", Map.of()));
        List<String> arguments = ssh.arguments(HostCommand.of("true"));

        assertThat(arguments.get(arguments.indexOf("n1") - 1)).isEqualTo("--");
    }

    /** Uses {@code ssh -G} to check how ssh parses the arguments, without opening a connection. */
    @ParameterizedTest
    @CsvSource({
        "ssh://u@[::1]:2222, u, ::1, 2222",
        "ssh://a%40b@[fe80::1], a@b, fe80::1, 22",
        "ssh://u@host:2222, u, host, 2222",
        "u@::1, u, ::1, 22"
    })
    void shouldAcceptEveryAddressForm(String address, String user, String host, int port) throws Exception {
        SshCommandRunner ssh = new SshCommandRunner(
                "n",
                address,
                Optional.of(Path.of("/dev/null")),
                Optional.empty(),
                SshConnectionPool.open("ssh", Map.of()));
        List<String> arguments = ssh.subsystem("sftp");
        arguments.add(1, "-G");
        Process process = new ProcessBuilder(arguments).start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .contains("user " + user, "hostname " + host, "port " + port);
    }

    @Test
    void shouldRunRemoteCommandsInTheUtf8Locale() throws Exception {
        try (HostConnector hosts = hosts()) {
            String locale = hosts.host(node("node1"))
                    .run(HostCommand.of("sh", "-c", "echo $LC_ALL"))
                    .text();

            assertThat(locale.getBytes(StandardCharsets.US_ASCII))
                    .isEqualTo("C.UTF-8\n".getBytes(StandardCharsets.US_ASCII));
        }
    }
}
