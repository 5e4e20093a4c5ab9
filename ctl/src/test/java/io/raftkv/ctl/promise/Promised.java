package io.raftkv.ctl.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.api.cluster.MinimumVersion;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The scripting interfaces of released versions, as recorded by {@code packaging/compat/record}, and the intentional
 * corrections since then.
 */
final class Promised {
    static final Path DIRECTORY = Path.of("src/test/resources/promised");

    private Promised() {}

    /** Returns the directory of each recorded release. */
    static List<Path> releases() throws IOException {
        try (Stream<Path> entries = Files.list(DIRECTORY)) {
            return entries.filter(Files::isDirectory).toList();
        }
    }

    /** Returns the version of a release's directory, whose name is VERSION or VERSION+COMMIT. */
    static Version versionOf(Path release) {
        return Version.parse(release.getFileName().toString().replaceFirst("\\+.*", ""));
    }

    /**
     * Asserts that every recorded line of every supported release is still present, unless {@code corrected.txt} lists the line.
     *
     * @param recording the name of a file that exists in the directory of every supported release
     */
    static void assertKept(String recording, Set<String> current) throws IOException {
        Set<String> promised = new TreeSet<>();
        for (Path release : releases()) {
            if (versionOf(release).compareTo(Version.parse(MinimumVersion.NUMBER)) >= 0) {
                promised.addAll(Files.readAllLines(release.resolve(recording)));
            }
        }
        Set<String> added = new TreeSet<>(current);
        added.removeAll(promised);
        promised.removeAll(current);
        Files.readAllLines(DIRECTORY.resolve("corrected.txt")).forEach(promised::remove);
        assertThat(promised)
                .as(
                        "lines removed since a release (see packaging/compat/README.md); added lines:\n%s\n",
                        String.join("\n", added))
                .isEmpty();
    }
}
