package io.raftkv.it.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A shell that emulates the runbook's hosts, ports, paths and services, so that its commands run unmodified. The real
 * curl reaches {@code node1:8080} and {@code localhost:8080} through {@code connect-to} entries in its configuration
 * file. {@code /var/lib/raftkv}, {@code /etc/raftkv}, {@code /usr/local/bin}, {@code /backup} and {@code /tmp} map to
 * test directories. Stubs for ssh, scp, systemctl and journalctl act on the test's agents (test resource
 * {@code runbook/bin}).
 */
public final class OperatorShell implements AutoCloseable {
    /** The operator's workstation, which runs no agent. */
    public static final String DESK = "desk";

    private static final List<String> COMMANDS =
            List.of("ssh", "scp", "sudo", "systemctl", "journalctl", "sleep", "chown", "netstat", "lsof");
    private static final List<String> HOSTS = List.of("node1", "node2", "node3", "node4");
    /** The unit file that {@code systemctl show} reports on. */
    private static final Path UNIT =
            Path.of("../packaging/systemd/raftkv.service").toAbsolutePath();

    private static final int CLOSED_PORT = 1;
    private static final long SCRIPT_TIMEOUT_SECONDS = 240;

    private final TestCluster cluster;
    private final Path home;
    private final Path commands;
    private final ServiceControl control;
    private final Map<String, String> environment;

    /** A script's exit code, standard output and standard error. */
    public record Result(int exit, String output, String errors) {
        @Override
        public String toString() {
            return "exit " + exit + "\n" + output + errors;
        }
    }

    /** @param environment additional environment variables, such as {@code TOKEN} */
    public OperatorShell(TestCluster cluster, Map<String, String> environment) throws IOException {
        this.cluster = cluster;
        this.environment = environment;
        home = cluster.home().toAbsolutePath();
        // The cluster's directory may be on a tmpfs that is mounted with noexec, so the stubs are installed elsewhere.
        commands = Files.createTempDirectory(Files.createDirectories(Path.of("target/it")), "bin-")
                .toAbsolutePath();
        Files.createDirectories(home.resolve("backup"));
        Files.createDirectories(home.resolve("tmp"));
        for (String host : HOSTS) {
            Files.createDirectories(home.resolve(host).resolve("local/bin"));
        }
        for (String command : COMMANDS) {
            install(command);
        }
        control = new ServiceControl(cluster);
    }

    /** Runs a script on a host with bash. It does not use {@code set -e}, because the runbook does not. */
    public Result run(String host, String script) {
        try {
            writeCurlConfiguration();
            Path errors = Files.createTempFile(home, "stderr-", "");
            ProcessBuilder builder = new ProcessBuilder(commands.resolve("ssh").toString(), host, script)
                    .directory(home.toFile())
                    .redirectInput(
                            ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                    .redirectError(errors.toFile());
            builder.environment().keySet().removeIf(name -> name.startsWith("RAFTKV_") || name.equals("TOKEN"));
            builder.environment().putAll(environment);
            builder.environment().put("ROOM", home.toString());
            builder.environment().put("CONTROL", control.url());
            builder.environment().put("UNIT", UNIT.toString());
            // The test's long directory names would exceed yamllint's line length limit.
            Path yamllint = Files.writeString(
                    home.resolve("yamllint.yaml"), "extends: default\nrules:\n  line-length: disable\n");
            builder.environment().put("YAMLLINT_CONFIG_FILE", yamllint.toString());
            builder.environment()
                    .merge("PATH", commands + ":" + TestNode.binaries(), (path, first) -> first + ":" + path);
            return finish(builder.start(), errors);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    @Override
    public void close() {
        control.close();
        DirectoryTree.delete(commands);
    }

    private static Result finish(Process process, Path errors) throws IOException, InterruptedException {
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(SCRIPT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new AssertionError("the script timed out: " + output);
        }
        return new Result(process.exitValue(), output, Files.readString(errors));
    }

    private void install(String command) throws IOException {
        try (InputStream script = OperatorShell.class.getResourceAsStream("/runbook/bin/" + command)) {
            Files.copy(script, commands.resolve(command));
        }
        if (!commands.resolve(command).toFile().setExecutable(true)) {
            throw new IOException("cannot make executable: " + command);
        }
    }

    /** Maps each host to its node's port. A host without a node maps to a closed port. */
    private void writeCurlConfiguration() throws IOException {
        String sharedConfig = "noproxy = \"*\"\n"
                + HOSTS.stream().map(host -> connect(host, portOf(host))).collect(Collectors.joining());
        for (String host : Stream.concat(HOSTS.stream(), Stream.of(DESK)).toList()) {
            Path file =
                    Files.createDirectories(home.resolve("curl").resolve(host)).resolve(".curlrc");
            Files.writeString(file, sharedConfig + connect("localhost", portOf(host)));
        }
    }

    private static String connect(String host, int port) {
        return "connect-to = \"" + host + ":8080:127.0.0.1:" + port + "\"\n";
    }

    private int portOf(String host) {
        return cluster.nodes().stream()
                .filter(node -> node.id().equals(host))
                .map(node -> URI.create(node.url("")).getPort())
                .findFirst()
                .orElse(CLOSED_PORT);
    }
}
