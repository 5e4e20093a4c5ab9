package io.raftkv.ctl.promise;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What released versions showed to scripts, as {@code packaging/compat/record} wrote it down, and what of it was
 * corrected since.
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

    /** @param recording the name of a file that every version has */
    static void assertKept(String recording, Set<String> today) throws IOException {
        Set<String> promised = new TreeSet<>();
        for (Path release : releases()) {
            promised.addAll(Files.readAllLines(release.resolve(recording)));
        }
        Set<String> added = new TreeSet<>(today);
        added.removeAll(promised);
        promised.removeAll(today);
        Files.readAllLines(DIRECTORY.resolve("corrected.txt")).forEach(promised::remove);
        assertThat(promised)
                .as("lost since a release (packaging/compat/README.md); new are:\n%s\n", String.join("\n", added))
                .isEmpty();
    }
}
