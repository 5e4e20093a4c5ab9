package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline hash}, which computes a stopped node's state hash. */
@Command(
        name = "hash",
        description = {
            "Compute the state hash of a stopped node.",
            "Rebuilds the state from the node's snapshot and WAL, and hashes every key."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkv-agent offline hash /var/lib/raftkv",
            "  raftkv-agent offline hash --at-index 120000 /var/lib/raftkv"
        })
final class HashCommand extends OfflineSubcommand {
    @Mixin
    private WorkDirOption workDirectory;

    @Option(
            names = "--at-index",
            paramLabel = "N",
            description = "Hash the state after entry N (default: the node's last entry).")
    private Long index;

    @Option(
            names = "--also-at",
            paramLabel = "N",
            description = "Also show the state hash after the earlier entry N. Can be repeated.")
    private List<Long> earlierIndexes = List.of();

    @Option(
            names = "--sample",
            paramLabel = "N",
            defaultValue = "0",
            description = "Also list N keys, sampled across the whole key space. Values are not shown.")
    private int sampleSize;

    @Option(names = "--seed", paramLabel = "S", defaultValue = "0", description = "Seed for the sample (default: 0).")
    private long seed;

    @Option(
            names = "--when-told",
            description = "Wait for a line on standard input before starting. Use this when another process is"
                    + " still writing DATA_DIR. If the line is 'progress', the replay prints its index as it advances.")
    private boolean whenTold;

    @Parameters(paramLabel = "DATA_DIR", description = "Data directory of a stopped node.")
    private Path directory;

    @Override
    AgentExitCode run() throws IOException {
        requireNotNegative("--sample", sampleSize, 100);
        String signal = whenTold ? new BufferedReader(new InputStreamReader(System.in)).readLine() : "";
        if (signal == null) {
            throw new OfflineException(
                    AgentExitCode.REFUSED, "standard input ended before a line arrived", "run it without --when-told");
        }
        try (LockedDataDirectory stopped = LockedDataDirectory.openForReading(disk, directory)) {
            DataDirectoryReport report = stopped.inspectWithoutDigests(disk);
            warnIfCorrupt(report);
            StateHashReport result = StateHashReport.at(
                    disk,
                    report,
                    index,
                    earlierIndexes,
                    workDirectory.path(),
                    sampleSize,
                    seed,
                    signal.equals("progress") ? reached -> System.out.println("progress " + reached) : reached -> {});
            print("StateHash", result, result.lines());
            return AgentExitCode.OK;
        }
    }
}
