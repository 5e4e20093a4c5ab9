package io.raftkv.released;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.opentest4j.TestAbortedException;

/**
 * Released agents for upgrade tests. Each is built from the Git history when a test first needs it, and is then cached in
 * {@code ~/.cache/raftkv/releases}. Without the history the test is skipped, and {@code packaging/verify} lists it at
 * the end of the run.
 */
public enum ReleasedAgent {
    V1_6_0("1.6.0", "ca3ce046b5753d32954883f1b937ebefdf275d46");

    /** The build script's exit code if the release's commit is missing. */
    private static final int NO_HISTORY = 77;

    private static final Path CACHE = Path.of(System.getProperty("user.home"), ".cache/raftkv/releases");

    private final String version;
    private final String commit;

    ReleasedAgent(String version, String commit) {
        this.version = version;
        this.commit = commit;
    }

    /** Returns the most recent release, which the system tier tests against. */
    public static ReleasedAgent latest() {
        return values()[values().length - 1];
    }

    public String version() {
        return version;
    }

    /** Returns the launcher of the release's agent. */
    public Path program() {
        return home("agent").resolve("bin/raftkv-agent");
    }

    /** Returns the launcher of the release's raftkvctl. */
    public Path ctl() {
        return home("ctl").resolve("bin/raftkvctl");
    }

    /** Returns the agent's .deb package for x86-64. */
    public Path debianPackage() {
        return home("packaging").resolve("raftkv-agent_" + version + "_amd64.deb");
    }

    /** Returns the .deb package of raftkvctl. */
    public Path ctlDebianPackage() {
        return home("packaging").resolve("raftkvctl_" + version + "_all.deb");
    }

    private synchronized Path home(String module) {
        Path home = CACHE.resolve(commit).resolve(module);
        try (FileChannel channel = FileChannel.open(
                        Files.createDirectories(home.getParent()).resolve(module + ".lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
                FileLock otherTests = channel.lock()) {
            if (otherTests.isValid() && !Files.exists(home)) {
                build(module, home);
            }
            return home;
        } catch (IOException e) {
            throw new AssertionError(this + " was not built", e);
        }
    }

    private void build(String module, Path home) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("../packaging/compat/build", commit, module, home.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process build = builder.redirectErrorStream(true).start();
        String output = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            int status = build.waitFor();
            if (status == NO_HISTORY) {
                System.err.println(output);
                throw new TestAbortedException(output.strip());
            }
            if (status != 0) {
                throw new AssertionError(this + " was not built: " + output);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
