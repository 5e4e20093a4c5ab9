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
 * The agent of version 1.0.0, which clusters run when they are upgraded. It is built from the history of this
 * repository, once for all tests of a build.
 */
public final class ReleasedAgent {
    private static final String COMMIT = "3b9aaa9c5ae436e38297baec620d86031de0c7f3";

    /** Of the script below: nothing is wrong with the product, and nothing is shown of it either. */
    private static final int NO_HISTORY = 77;

    private static final Path TARGET =
            Path.of("../agent/target").toAbsolutePath().normalize();
    private static final Path HOME = TARGET.resolve("released-1.0.0");

    /**
     * With the libraries of today's agent, and the one that it no longer uses. Like an installed agent it has RocksDB
     * unpacked and an archive of loaded classes, made from today's list of them.
     */
    private static final String BUILD = """
            set -euo pipefail
            commit=$1 home=$2 java=$3 compress=$4 dist=$5
            git cat-file -e "$commit^{commit}" 2>/dev/null || {
                echo "commit $commit, version 1.0.0, is not in the history of this clone, so that no upgrade can be" \\
                    "tested. Remedy: git fetch --unshallow"
                exit 77
            }
            rm -rf "$home.part"
            mkdir -p "$home.part"/{source,classes/io/raftkv/main,lib}
            cd "$home.part"
            git -C "$(git -C "$dist" rev-parse --show-toplevel)" archive --format=tar "$commit:agent/src/main" |
                tar -x -C source
            ln -s "$compress" lib/
            for jar in "$dist"/lib/*.jar; do
                [[ $jar == */raftkv-agent-* ]] || ln -s "$jar" lib/
            done
            ln -s "$dist/native" .
            cp -r source/dist/bin source/resources/META-INF source/packaging/class-archive -t .
            chmod 755 bin/*
            mv META-INF classes/
            printf 'version=1.0.0\\nrevision=%s\\n' "${commit:0:12}" >classes/io/raftkv/main/build.properties
            find source/java -name '*.java' >sources
            "$java/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -nowarn -proc:none -parameters \\
                -XDignore.symbol.file -encoding UTF-8 -d classes -cp 'lib/*' @sources
            "$java/bin/jar" --create --file lib/raftkv-agent-1.0.0.jar -C classes .
            rm -rf source classes sources
            mv -T "$home.part" "$home"
            # The archive is good only where it was made. Without it, the agent starts more slowly.
            cp "$dist/lib/raftkv-agent.classes" "$home/lib/" && bash "$home/class-archive" "$home" || true
            """;

    private ReleasedAgent() {}

    /** Its start script. */
    public static synchronized Path program() {
        try (FileChannel channel = FileChannel.open(
                        TARGET.resolve("released-1.0.0.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock otherTests = channel.lock()) {
            if (otherTests.isValid() && !Files.exists(HOME)) {
                build();
            }
            return HOME.resolve("bin/raftkv-agent");
        } catch (IOException e) {
            throw new AssertionError("version 1.0.0 was not built", e);
        }
    }

    private static void build() throws IOException {
        Process build = new ProcessBuilder(
                        "bash",
                        "-c",
                        BUILD,
                        "build",
                        COMMIT,
                        HOME.toString(),
                        System.getProperty("java.home"),
                        compressLibrary(),
                        TARGET.resolve("dist").toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            int status = build.waitFor();
            if (status == NO_HISTORY) {
                System.err.println(said);
                throw new TestAbortedException(said);
            }
            if (status != 0) {
                throw new AssertionError("version 1.0.0 was not built: " + said);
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
