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
 * Released agents for upgrade tests. Each is compiled from the git history when a test first needs it. Without the
 * history the test is skipped, and {@code packaging/verify} lists it at the end of the run.
 */
public enum ReleasedAgent {
    V1_0_0("1.0.0", "3b9aaa9c5ae436e38297baec620d86031de0c7f3"),
    /** Reports 1.1.0, although it has tokens, sessions and history. */
    V1_1_0_WITH_SESSIONS("1.1.0", "a8b5a7c43e004ea1e40d359e9305c3d48fbda710"),
    V1_2_0("1.2.0", "90eefd4e4b848f65360054788fbcce9ff597751a"),
    V1_3_0("1.3.0", "8fd44953b78b43a53fd549239b7db71546cadb2f");

    /** The build script's exit code if the release's commit is missing. */
    private static final int NO_HISTORY = 77;

    /**
     * Runs the release's own Maven build without its tests, so the release gets its own libraries. The agent's class
     * archive is built from today's class list, which saves a training run.
     */
    private static final String BUILD = """
            set -euo pipefail
            commit=$1 home=$2 java=$3 dist=$4 version=$5 module=$6
            git cat-file -e "$commit^{commit}" 2>/dev/null || {
                echo "the git history lacks release $version (${commit:0:8}): run git fetch --unshallow, or use a full clone"
                exit 77
            }
            rm -rf "$home.part"
            mkdir -p "$home.part"
            git -C .. archive "$commit" | tar -x -C "$home.part" --exclude='*/src/test/*'
            archiver=$module/src/main/packaging/class-archive
            : >"$home.part/$archiver" # Not every release has an option to skip this script.
            JAVA_HOME=$java MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1" \\
                env -C "$home.part" mvn --batch-mode --quiet --projects "$module" --also-make -Dfast -DskipTests \\
                -Dbuild.revision="${commit:0:12}" package
            mv -T "$home.part/$module/target/dist" "$home"
            git show "$commit:$archiver" >"$home/class-archive"
            rm -rf "$home.part"
            [[ $module == agent ]] || exit 0
            # The archive is valid only at the path where it was built. Without it, the agent starts more slowly.
            cp "$dist/lib/raftkv-agent.classes" "$home/lib/" && bash "$home/class-archive" "$home" || true
            """;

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

    private synchronized Path home(String module) {
        Path target = Path.of("..", module, "target").toAbsolutePath().normalize();
        Path home = target.resolve("released-" + commit.substring(0, 8));
        try (FileChannel channel =
                        FileChannel.open(Path.of(home + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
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
        Process build = new ProcessBuilder(
                        "bash",
                        "-c",
                        BUILD,
                        "build",
                        commit,
                        home.toString(),
                        System.getProperty("java.home"),
                        home.resolveSibling("dist").toString(),
                        version,
                        module)
                .redirectErrorStream(true)
                .start();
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
