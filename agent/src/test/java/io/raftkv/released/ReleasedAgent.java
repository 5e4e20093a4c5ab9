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
    V1_2_0("1.2.0", "90eefd4e4b848f65360054788fbcce9ff597751a");

    /** Of the script below: nothing is wrong with the product, and nothing is shown of it either. */
    private static final int NO_HISTORY = 77;

    /**
     * Compiles one module against today's libraries and commons-compress, which 1.0.0 needs. Like an installed agent, a
     * released agent has RocksDB unpacked and a class archive, which is built from today's class list.
     */
    private static final String BUILD = """
            set -euo pipefail
            commit=$1 home=$2 java=$3 compress=$4 dist=$5 version=$6 module=$7
            git cat-file -e "$commit^{commit}" 2>/dev/null || {
                echo "the git history lacks release $version (${commit:0:8}): run git fetch --unshallow, or use a full clone"
                exit 77
            }
            rm -rf "$home.part"
            mkdir -p "$home.part"/{source/resources,lib}
            cd "$home.part"
            project=$(git -C "$dist" rev-parse --show-toplevel)
            for tree in $(git -C "$project" ls-tree --name-only "$commit" agent/core/src/main "$module/src/main"); do
                git -C "$project" archive --format=tar "$commit:$tree" | tar -x -C source
            done
            ln -s "$compress" lib/
            for jar in "$dist"/lib/*.jar; do
                [[ $jar == "$dist"/lib/raftkv-* ]] || ln -s "$jar" lib/
            done
            cp -r source/dist/* source/packaging/class-archive -t .
            chmod 755 bin/*
            mv source/resources classes
            if [[ $module == agent ]]; then
                ln -s "$dist/native" .
                properties=classes/io/raftkv/main/build.properties
            else
                ln -s "$dist/lib/s3" lib/
                properties=classes/io/raftkv/ctl/version.properties
            fi
            mkdir -p "${properties%/*}"
            printf 'version=%s\\nrevision=%s\\n' "$version" "${commit:0:12}" >"$properties"
            find source/java -name '*.java' >sources
            "$java/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -nowarn -proc:none -parameters \\
                -XDignore.symbol.file -encoding UTF-8 -d classes -cp 'lib/*:lib/s3/*' @sources
            "$java/bin/jar" --create --file "lib/raftkv-$module-$version.jar" -C classes .
            rm -rf source classes sources
            mv -T "$home.part" "$home"
            [[ $module == agent ]] || exit 0
            # The archive is good only where it was made. Without it, the agent starts more slowly.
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

    /** Returns the launcher of the release's raftkvctl, without its runbooks. Supported from version 1.2.0. */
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
                        compressLibrary(),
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

    private static String compressLibrary() {
        try {
            return Path.of(Class.forName("org.apache.commons.compress.archivers.tar.TarArchiveEntry")
                            .getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString();
        } catch (ReflectiveOperationException | java.net.URISyntaxException e) {
            throw new AssertionError("commons-compress is not on the class path of this test", e);
        }
    }
}
