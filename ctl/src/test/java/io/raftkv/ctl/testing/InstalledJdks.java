package io.raftkv.ctl.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds this machine's JDKs, including those that {@code packaging/prerequisites} has added. */
public final class InstalledJdks {
    private static final int OLDEST_SUPPORTED = 17;

    private InstalledJdks() {}

    /** Returns the home directories of the supported versions. */
    public static List<Path> all() throws IOException {
        List<Path> found = new ArrayList<>();
        Path added = Path.of(System.getProperty("user.home"), ".cache/raftkv/java");
        for (Path directory : List.of(Path.of("/usr/lib/jvm"), added)) {
            if (Files.isDirectory(directory)) {
                try (Stream<Path> entries = Files.list(directory)) {
                    entries.map(entry -> Files.exists(entry.resolve("lib/jvm")) ? entry.resolve("lib/jvm") : entry)
                            .filter(candidate -> Files.isExecutable(candidate.resolve("bin/java")))
                            .filter(candidate -> !Files.isSymbolicLink(candidate))
                            .filter(candidate -> version(candidate) >= OLDEST_SUPPORTED)
                            .forEach(found::add);
                }
            }
        }
        System.out.println("installed JDKs: " + found);
        return found;
    }

    public static Path ofVersion(int version) throws IOException {
        return all().stream()
                .filter(home -> version(home) == version)
                .findFirst()
                .orElseThrow(() ->
                        new AssertionError("Java " + version + " is missing: run packaging/prerequisites release"));
    }

    /** Returns the major version, or 0 if it is unknown. */
    public static int version(Path home) {
        try {
            String release = Files.readString(home.resolve("release"));
            return Integer.parseInt(release.replaceFirst("(?s).*JAVA_VERSION=\"(\\d+).*", "$1"));
        } catch (IOException unknown) {
            return 0;
        }
    }
}
