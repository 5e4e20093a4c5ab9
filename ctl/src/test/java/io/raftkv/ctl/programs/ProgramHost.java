package io.raftkv.ctl.programs;

import io.raftkv.disk.LocalDisk;
import io.raftkv.it.cluster.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Provides one test with a directory and, for Consul, an HAProxy, and stops the test's programs afterward. If the test fails, the
 * programs' and agents' logs are kept in {@code target/it}.
 */
final class ProgramHost implements BeforeEachCallback, AfterEachCallback {
    private final ProgramCluster cluster;
    private final List<RunningProgram> programs = new ArrayList<>();
    private Path directory;
    private Path logs;
    private Haproxy haproxy;

    ProgramHost(ProgramCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        directory = Files.createTempDirectory("raftkv-programs");
        // PostgreSQL runs as another user.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx--x--x"));
        logs = Files.createTempDirectory(
                Files.createDirectories(Path.of("target/it").toAbsolutePath()),
                context.getRequiredTestMethod().getName() + "-");
        if (cluster.servesConsul()) {
            haproxy = new Haproxy(this, cluster);
        }
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) throws Exception {
        for (RunningProgram program : programs) {
            program.kill();
        }
        new LocalDisk().deleteTree(directory);
        if (context.getExecutionException().isEmpty()) {
            new LocalDisk().deleteTree(logs);
            return;
        }
        for (String node : cluster.nodes()) {
            Files.copy(cluster.directory(node).resolve("agent.log"), logs.resolve(node + ".log"));
        }
        System.err.println("The logs of the failed test are in " + logs);
    }

    static String freeAddress() {
        return "127.0.0.1:" + FreePorts.next();
    }

    Haproxy haproxy() {
        return haproxy;
    }

    /** Returns HAProxy's address with the token from a guide. */
    ConsulEndpoint endpoint(Guide guide) throws IOException {
        return new ConsulEndpoint(haproxy.address(), cluster.token(guide));
    }

    Path path(String name) {
        return directory.resolve(name);
    }

    /** Writes a file in the programs' working directory, and returns its path. */
    String write(String name, String content) throws IOException {
        return Files.writeString(path(name), content).toString();
    }

    /** Starts a program without the developer's environment, which could point it to a real Consul or Vault. */
    synchronized RunningProgram start(Map<String, String> environment, List<String> program, String... arguments)
            throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(arguments));
        Path log = logs.resolve(programs.size() + "-" + Path.of(command.get(0)).getFileName() + ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().retainAll(Set.of("PATH", "LC_ALL"));
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("CHECKPOINT_DISABLE", "1"); // Disables HashiCorp's update checks.
        builder.environment().putAll(environment);
        RunningProgram started = new RunningProgram(builder.start(), log);
        programs.add(started);
        return started;
    }

    /** Starts a Bash script that stops at the first error, and whose {@code raftkvctl} uses the cluster. */
    RunningProgram shell(String script) throws IOException {
        return start(cluster.shellEnvironment(), List.of("bash", "-euo", "pipefail", "-c", script));
    }
}
