package io.raftkv.ctl.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.released.ReleasedAgent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The systemd hosts of one test, whose root file systems are cached for the next run. A lab command is a script in
 * {@code packaging/lab}: {@code exec HOST} runs a command as root on a host, and {@code exec lan} runs a local command
 * on the hosts' network.
 */
public final class Lab implements AutoCloseable {
    public static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();

    private static final Path STATE = Path.of("/tmp/raftkv-lab-it");
    /** The private key that the lab's SSH configuration refers to. */
    static final String KEY = STATE.resolve("id_ed25519").toString();

    static final String KNOWN_HOSTS = STATE.resolve("known_hosts").toString();

    private static final Map<String, String> SETTINGS =
            Map.of("LAB_STATE", STATE.toString(), "LAB_NAME", "rkvit", "LAB_NET", "198.18.79");

    /** The exit status and combined output of a command. */
    public record Result(int status, String output) {}

    private final Map<String, String> settings;

    private Lab(Map<String, String> settings) {
        this.settings = settings;
    }

    /** Starts an unsecured cluster of three nodes. */
    static Lab upCluster(LabOption... options) throws Exception {
        Lab lab = up(3, options);
        lab.require("install");
        return lab;
    }

    /** Starts unconfigured hosts. By default, they have both packages, and their JVMs save CPU time. */
    public static Lab up(int hosts, LabOption... options) throws Exception {
        return up(built("raftkv-agent_*_amd64.deb"), built("raftkvctl_*_all.deb"), hosts, options);
    }

    /** Starts unconfigured hosts with the packages of a release. */
    public static Lab up(ReleasedAgent release, int hosts, LabOption... options) throws Exception {
        return up(release.debianPackage(), release.ctlDebianPackage(), hosts, options);
    }

    private static Lab up(Path agentPackage, Path ctlPackage, int hosts, LabOption... options) throws Exception {
        if (!"root".equals(System.getProperty("user.name"))) {
            throw new AssertionError("the lab needs root: namespaces and mounts");
        }
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("LAB_PREINSTALL", agentPackage + "," + ctlPackage);
        for (LabOption option : options) {
            settings.put(option.variable(), option.value());
        }
        Lab lab = new Lab(settings);
        lab.run("down"); // An interrupted run may have left its hosts.
        lab.require("up", Integer.toString(hosts));
        return lab;
    }

    /** Returns a package of this build, or from the directory in the property {@code raftkv.packages}. */
    public static Path built(String pattern) throws IOException {
        Path packages = PROJECT.resolve(System.getProperty("raftkv.packages", "packaging/target"));
        if (Files.isDirectory(packages)) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(packages, pattern)) {
                for (Path file : found) {
                    return file;
                }
            }
        }
        throw new AssertionError("there is no " + packages.resolve(pattern) + ": mvn -DskipTests package");
    }

    /** Builds a simulated later release of the agent package, with a different version and unit but the same code. */
    public static Path nextAgentPackage(Path directory) throws Exception {
        Path next = directory.resolve("next.deb");
        Process build = new ProcessBuilder(
                        "bash",
                        "-c",
                        """
                        set -e
                        dpkg-deb --raw-extract "$1" next
                        sed -i 's/^Version: .*/&+next/' next/DEBIAN/control
                        sed -i 's/^LimitNPROC=.*/LimitNPROC=4000/' next/usr/lib/systemd/system/raftkv.service
                        dpkg-deb --root-owner-group -Znone --build next "$2"
                        """,
                        "build",
                        built("raftkv-agent_*_amd64.deb").toString(),
                        next.toString())
                .directory(directory.toFile())
                .inheritIO()
                .start();
        assertThat(build.waitFor()).isZero();
        return next;
    }

    /** Runs a lab command and returns its output. Fails the test if the exit status is nonzero. */
    public String require(String... command) throws Exception {
        Result result = run(command);
        if (result.status() != 0) {
            throw new AssertionError(List.of(command) + " exited with " + result.status() + ": " + result.output());
        }
        return result.output();
    }

    /** Runs a lab command and returns its result, regardless of the exit status. */
    public Result run(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("lab", ".out");
        try {
            // Redirect to a file, because the background processes that "up" starts would keep a pipe open.
            Process process = start(output, command);
            try {
                return new Result(process.waitFor(), Files.readString(output, StandardCharsets.UTF_8));
            } catch (InterruptedException interrupted) {
                kill(process);
                throw new AssertionError(List.of(command) + " did not exit: " + Files.readString(output), interrupted);
            }
        } finally {
            Files.delete(output);
        }
    }

    /** Starts a lab command, and redirects its standard output and standard error to the file {@code output}. */
    public Process start(Path output, String... command) throws IOException {
        List<String> commandLine = new ArrayList<>();
        commandLine.add(PROJECT.resolve("packaging/lab").resolve(command[0]).toString());
        commandLine.addAll(List.of(command).subList(1, command.length));
        ProcessBuilder builder =
                new ProcessBuilder(commandLine).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().putAll(settings);
        return builder.start();
    }

    /** Kills the command and all its descendants. */
    public static void kill(Process command) {
        Stream.concat(command.descendants(), Stream.of(command.toHandle()))
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns the local path of a file on a host's root file system, which is readable even if the host is down. */
    public Path file(String host, String absolutePath) {
        return STATE.resolve("hosts.d/" + host + "/root" + absolutePath);
    }

    /** Returns the SSH configuration for the user {@code deploy}. */
    Path sshConfiguration() {
        return STATE.resolve("ssh_config");
    }

    /** Writes an SSH configuration for the given user, with {@code find} replaced by {@code replacement}. */
    Path sshConfiguration(Path directory, String user, String find, String replacement) throws Exception {
        String text = require("ssh-config", user).replace(find, replacement);
        return Files.writeString(Files.createTempFile(directory, "ssh_config", ""), text);
    }

    @Override
    public void close() throws Exception {
        require("down");
    }
}
