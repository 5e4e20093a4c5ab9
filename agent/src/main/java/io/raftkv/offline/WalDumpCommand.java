package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.wal.WalEntry;
import io.raftkv.wal.WalReport;
import io.raftkv.wal.WalScanner;
import io.raftkv.wal.WalVerdict;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline wal-dump}, which prints a stopped node's WAL entries. */
@Command(
        name = "wal-dump",
        description = {
            "Print the WAL entries of a stopped node.",
            "Entries are shown in order with their file and offset, up to the first corrupt entry. With"
                    + " -o json, prints one object per line and the integrity result last. The data directory is"
                    + " not modified."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:the log is intact (a torn tail is normal after a crash)", "11:the log is corrupt"},
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline wal-dump --from 1200 --to 1250 /var/lib/raftkv"})
final class WalDumpCommand extends OfflineSubcommand {
    @Option(names = "--from", paramLabel = "N", defaultValue = "1", description = "Start at entry N.")
    private long from;

    @Option(names = "--to", paramLabel = "N", description = "Stop after entry N; the rest of the log is not checked.")
    private Long to;

    @Option(names = "--values", description = "Show values too, not only their sizes.")
    private boolean values;

    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    /** The integrity result that is printed at the end of the dump. */
    private record DumpSummary(String verdict, boolean usable, long firstIndex, long lastIndex) {}

    @Override
    AgentExitCode run() throws IOException {
        if (to != null && to < from) {
            throw new OfflineException(
                    AgentExitCode.USAGE, "--to " + to + " is before --from " + from, "--from " + to + " --to " + from);
        }
        try (LockedDataDirectory stopped = LockedDataDirectory.openForReading(disk, directory)) {
            return dump(stopped.path());
        }
    }

    private AgentExitCode dump(Path path) throws IOException {
        WalScanner scan = new WalScanner(disk, path);
        WalReport report = (to == null ? scan : scan.upTo(to)).run(this::printEntry);
        WalVerdict verdict = report.verdict();
        printLine(
                "WalVerdict",
                new DumpSummary(verdict.describe(), verdict.usable(), report.firstIndex(), report.lastIndex()),
                new TextOutputBuilder()
                        .line(
                                report.isEmpty()
                                        ? "no entries: " + verdict.describe()
                                        : "entries " + report.firstIndex() + " to " + report.lastIndex() + ": "
                                                + verdict.describe()));
        return verdict.usable() ? AgentExitCode.OK : AgentExitCode.DAMAGED;
    }

    private void printEntry(WalEntry entry, Path file, long offset, long lengthBytes) {
        if (entry.index() >= from) {
            DumpedEntry dumped = DumpedEntry.of(entry, file, offset, lengthBytes, values);
            printLine("WalEntry", dumped, dumped.lines());
        }
    }
}
