package io.raftkv.ctl.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;

/** Locates the files that {@code packaging/prerequisites programs} downloads. */
public final class InstalledPrograms {
    private static final Path BINARIES = Path.of(
            System.getProperty("raftkv.programs", System.getProperty("user.home") + "/.cache/raftkv/programs/bin"));

    public static final Path KUBERNETES = Path.of(System.getProperty("user.home"), ".cache/raftkv/kubernetes/bin");

    private InstalledPrograms() {}

    static List<String> kubernetes(String name) {
        return List.of(require(KUBERNETES.resolve(name)));
    }

    /** Returns the directory of etcd 3.5 and its tools. */
    static String etcdDirectory() {
        return require(Path.of(System.getProperty("user.home"), ".cache/raftkv/etcd"));
    }

    static List<String> command(String name) {
        return List.of(require(BINARIES.resolve(name)));
    }

    static String libraries(String directory) {
        return require(BINARIES.resolveSibling(directory));
    }

    private static String require(Path path) {
        assertThat(path).as("run 'packaging/prerequisites programs' first").exists();
        return path.toAbsolutePath().toString();
    }
}
