package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.service.backup.WritableDirectoryCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The {@code --work-dir} option, which selects where a backup is temporarily restored. */
public final class WorkDirectoryOption {
    private static final Path DEFAULT_DIRECTORY = Path.of("/var/tmp");

    @Option(
            names = "--work-dir",
            paramLabel = "DIR",
            description = "Directory for a temporary restore of the backup. It needs enough disk space for all"
                    + " the data (default: TMPDIR, or /var/tmp if unset).")
    private Path directory;

    public Path choose(Invocation invocation) {
        String variable = invocation.environment().getOrDefault("TMPDIR", "");
        Path path = directory != null ? directory : variable.isBlank() ? DEFAULT_DIRECTORY : Path.of(variable);
        if (!Files.isDirectory(path)) {
            throw CtlException.notFound("there is no directory " + path, "--work-dir DIR");
        }
        WritableDirectoryCheck.requireWritable(path);
        return path.toAbsolutePath().normalize();
    }
}
