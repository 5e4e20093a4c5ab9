package io.raftkv.offline;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The {@code --work-dir} option, which selects the directory in which states are rebuilt. */
final class WorkDirOption {
    @Option(
            names = "--work-dir",
            paramLabel = "DIR",
            description = "Where to rebuild the state (default: the system's temporary directory). If it"
                    + " is on the same file system as the data, no files are copied.")
    private Path path;

    Path path() {
        return path != null ? path : Path.of(System.getProperty("java.io.tmpdir"));
    }
}
