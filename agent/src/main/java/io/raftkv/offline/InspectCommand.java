package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline inspect}, which shows a stopped node's identity and a summary of its data. */
@Command(
        name = "inspect",
        description = {
            "Show a stopped node's identity and a summary of its data.",
            "The data directory is not modified."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline inspect /var/lib/raftkv"})
final class InspectCommand extends OfflineSubcommand {
    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        try (LockedDataDirectory stopped = LockedDataDirectory.openForReading(disk, directory)) {
            OfflineNodeReport report = OfflineNodeReport.of(disk, stopped.inspect(disk));
            print("NodeReport", report, report.lines());
            return AgentExitCode.OK;
        }
    }
}
