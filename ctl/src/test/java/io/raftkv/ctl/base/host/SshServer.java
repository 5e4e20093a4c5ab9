package io.raftkv.ctl.base.host;

import io.raftkv.ctl.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real {@code sshd} on loopback, with its own keys and configuration, that the current user can log in to. */
public final class SshServer implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/sshd");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Path directory;
    private final int port;
    private final Process process;

    private SshServer(Path directory, int port, Process process) {
        this.directory = directory;
        this.port = port;
        this.process = process;
    }

    static SshServer start(Path directory) throws Exception {
        return start(directory, List.of());
    }

    /** @param more additional lines for {@code sshd_config}, which cannot override the settings made here */
    public static SshServer start(Path directory, List<String> more) throws Exception {
        if (!Files.isExecutable(PROGRAM)) {
            throw new AssertionError("there is no " + PROGRAM + ": packaging/prerequisites test installs it");
        }
        if ("root".equals(System.getProperty("user.name"))) {
            Files.createDirectories(Path.of("/run/sshd")); // sshd requires this directory when it runs as root.
        }
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        keyPair(directory.resolve("host"));
        keyPair(directory.resolve("user"));
        keyPair(directory.resolve("unknown"));
        Files.copy(directory.resolve("user.pub"), directory.resolve("authorized"));
        int port = freePort();
        Path configuration = directory.resolve("sshd_config");
        List<String> lines = new ArrayList<>(List.of(
                "ListenAddress 127.0.0.1:" + port,
                "HostKey " + directory.resolve("host"),
                "AuthorizedKeysFile " + directory.resolve("authorized"),
                "PidFile none",
                "AuthenticationMethods publickey",
                "PermitRootLogin yes",
                "StrictModes no",
                "UsePAM no",
                "LogLevel VERBOSE",
                "MaxStartups 100"));
        lines.addAll(more);
        Files.write(configuration, lines);
        Process process = new ProcessBuilder(PROGRAM.toString(), "-D", "-e", "-f", configuration.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("sshd.log").toFile())
                .start();
        SshServer server = new SshServer(directory, port, process);
        Await.that("sshd to listen, " + server.log(), TIMEOUT, server::isListening);
        return server;
    }

    public int port() {
        return port;
    }

    public String log() {
        try {
            return Files.readString(directory.resolve("sshd.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public long logins() {
        return log().lines()
                .filter(line -> line.startsWith("Accepted publickey"))
                .count();
    }

    /** Writes an SSH configuration in which {@code node1} is this server, which accepts only the key named "user". */
    public Path clientConfiguration(String key, String knownHosts, int throughPort) throws IOException {
        Path file = Files.createTempFile(directory, "ssh_config", "");
        return Files.write(
                file,
                List.of(
                        "Host node1",
                        "  HostName 127.0.0.1",
                        "  Port " + throughPort,
                        "  HostKeyAlias node1",
                        "  IdentityFile " + directory.resolve(key),
                        "  IdentitiesOnly yes",
                        "  IdentityAgent none",
                        "  GlobalKnownHostsFile /dev/null",
                        "  UserKnownHostsFile " + directory.resolve(knownHosts),
                        "  StrictHostKeyChecking no", // raftkvctl must override this setting.
                        "  LogLevel QUIET",
                        "  RemoteCommand echo hijacked"));
    }

    /** Writes a known_hosts file with the named key, and returns its name. The server's real key is {@code "host"}. */
    public String writeKnownHosts(String key) throws IOException {
        String publicKey = Files.readString(directory.resolve(key + ".pub"));
        Files.writeString(directory.resolve("known_by_" + key), "node1 " + publicKey);
        return "known_by_" + key;
    }

    /** Kills all current connections. The server still accepts new ones. */
    public void cutConnections() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
    }

    private boolean isListening() throws IOException {
        if (!process.isAlive()) {
            throw new AssertionError("sshd ended: " + log());
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
            return true;
        }
    }

    private static void keyPair(Path file) throws Exception {
        Process keygen = new ProcessBuilder("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file.toString())
                .inheritIO()
                .start();
        if (keygen.waitFor() != 0) {
            throw new AssertionError("ssh-keygen failed");
        }
    }

    public static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    @Override
    public void close() throws Exception {
        cutConnections();
        process.destroy();
        process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
