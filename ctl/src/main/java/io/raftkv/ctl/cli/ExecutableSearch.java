package io.raftkv.ctl.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds executables on a search path. */
public final class ExecutableSearch {
    /** The default search path of {@code execvp}(3). */
    private static final String DEFAULT_PATH = "/bin:/usr/bin";

    private ExecutableSearch() {}

    /** Returns {@code PATH}, or its default. */
    public static String searchPath() {
        return System.getenv().getOrDefault("PATH", DEFAULT_PATH);
    }

    /** Searches for an executable in a {@code PATH}-style list of directories. */
    public static Optional<Path> find(String name, String directories) {
        return executable(candidates(name, directories));
    }

    static List<Path> candidates(String name, String directories) {
        return Stream.of(directories.split(":", -1))
                .map(directory -> Path.of(directory, name))
                .toList();
    }

    static Optional<Path> executable(List<Path> candidates) {
        return candidates.stream()
                .filter(candidate -> Files.isRegularFile(candidate) && Files.isExecutable(candidate))
                .map(Path::toAbsolutePath)
                .findFirst();
    }
}
