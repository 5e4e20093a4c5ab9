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
 * Released agents for upgrade tests. Each is compiled from the git history when a test first needs it. Without the history
 * the test is skipped, and {@code packaging/verify} lists it at the end of the run.
 */
public enum ReleasedAgent {
    V1_0_0("1.0.0", "3b9aaa9c5ae436e38297baec620d86031de0c7f3"),
    /** Reports 1.1.0, although it has tokens, sessions and history. */
    V1_1_0_WITH_SESSIONS("1.1.0", "a8b5a7c43e004ea1e40d359e9305c3d48fbda710");

    /** Of the script below: nothing is wrong with the product, and nothing is shown of it either. */
    private static final int NO_HISTORY = 77;

    private static final Path TARGET =
            Path.of("../agent/target").toAbsolutePath().normalize();

    /**
     * With the libraries of today's agent, and the one that it no longer uses. Like an installed agent it has RocksDB
     * unpacked and an archive of loaded classes, made from today's list of them.
     */
    private static final String BUILD = """
            set -euo pipefail
            commit=$1 home=$2 java=$3 compress=$4 dist=$5 version=$6
            git cat-file -e "$commit^{commit}" 2>/dev/null || {
                echo "the git history lacks release $version (${commit:0:8}): run git fetch --unshallow, or use a full clone"
                exit 77
            }
            rm -rf "$home.part"
            mkdir -p "$home.part"/{source,classes/io/raftkv/main,lib}
            cd "$home.part"
            git -C "$(git -C "$dist" rev-parse --show-toplevel)" archive --format=tar "$commit:agent/src/main" |
                tar -x -C source
            ln -s "$compress" lib/
            for jar in "$dist"/lib/*.jar; do
                [[ $jar == "$dist"/lib/raftkv-* ]] || ln -s "$jar" lib/
            done
            ln -s "$dist/native" .
            cp -r source/dist/bin source/resources/META-INF source/packaging/class-archive -t .
            chmod 755 bin/*
            mv META-INF classes/
            printf 'version=%s\\nrevision=%s\\n' "$version" "${commit:0:12}" >classes/io/raftkv/main/build.properties
            find source/java -name '*.java' >sources
            "$java/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -nowarn -proc:none -parameters \\
                -XDignore.symbol.file -encoding UTF-8 -d classes -cp 'lib/*' @sources
            "$java/bin/jar" --create --file "lib/raftkv-agent-$version.jar" -C classes .
            rm -rf source classes sources
            mv -T "$home.part" "$home"
            # The archive is good only where it was made. Without it, the agent starts more slowly.
            cp "$dist/lib/raftkv-agent.classes" "$home/lib/" && bash "$home/class-archive" "$home" || true
            """;

    private final String version;
    private final String commit;

    ReleasedAgent(String version, String commit) {
        this.version = version;
        this.commit = commit;
    }

    /** Returns the release's launcher. */
    public synchronized Path program() {
        Path home = TARGET.resolve("released-" + commit.substring(0, 8));
        try (FileChannel channel =
                        FileChannel.open(Path.of(home + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock otherTests = channel.lock()) {
            if (otherTests.isValid() && !Files.exists(home)) {
                build(home);
            }
            return home.resolve("bin/raftkv-agent");
        } catch (IOException e) {
            throw new AssertionError(this + " was not built", e);
        }
    }

    private void build(Path home) throws IOException {
        Process build = new ProcessBuilder(
                        "bash",
                        "-c",
                        BUILD,
                        "build",
                        commit,
                        home.toString(),
                        System.getProperty("java.home"),
                        compressLibrary(),
                        TARGET.resolve("dist").toString(),
                        version)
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
