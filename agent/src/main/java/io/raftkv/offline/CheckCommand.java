package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline check}, which checks a stopped node's data directory for corruption. */
@Command(
        name = "check",
        description = {
            "Check a stopped node's data directory for corruption.",
            "Reads every byte that the node needs and lists all problems. The directory is not modified."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:everything is intact (a torn tail is normal after a crash)",
            "10:some data is corrupt, but the node can start without it",
            "11:data that the node needs is corrupt"
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline check /var/lib/raftkv"})
final class CheckCommand extends OfflineSubcommand {
    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        try (LockedDataDirectory stopped = LockedDataDirectory.openForReading(disk, directory)) {
            IntegrityReport result = IntegrityChecker.of(disk, stopped.inspect(disk));
            print("CheckResult", result, result.lines());
            return result.exitCode();
        }
    }
}
