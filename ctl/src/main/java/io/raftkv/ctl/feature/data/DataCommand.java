package io.raftkv.ctl.feature.data;

import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.feature.data.DataCommand.DataHashCommand;
import io.raftkv.ctl.feature.data.DataCommand.DataRepairCommand;
import io.raftkv.ctl.feature.data.DataCommand.DataVerifyCommand;
import io.raftkv.ctl.feature.data.DataCommand.DataWalDumpCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Groups the {@code raftkvctl data} commands, which inspect or salvage a stopped node's data. */
@Command(
        name = "data",
        description = "Inspect a stopped node's data, or salvage corrupt data.",
        subcommands = {DataVerifyCommand.class, DataHashCommand.class, DataWalDumpCommand.class, DataRepairCommand.class
        })
public final class DataCommand extends GroupCommand {
    /** Implements {@code raftkvctl data hash}, which computes a stopped node's state hash. */
    @Command(
            name = "hash",
            description = {
                "Compute a stopped node's state hash.",
                "The command rebuilds the state from the node's snapshot and log, and hashes every key."
                        + " If two members have the same hash at the same index, they hold the same data."
            },
            footer = {"raftkvctl data hash /var/lib/raftkv", "raftkvctl data hash --node node2 --at-index 48211"})
    static final class DataHashCommand extends OfflineDataCommand {
        @Option(
                names = "--at-index",
                paramLabel = "N",
                description = "Hash the state after log entry N (default: the last entry that the node holds).")
        private Long index;

        @Override
        List<String> arguments() {
            return index == null ? List.of("hash") : List.of("hash", "--at-index=" + index);
        }
    }

    /** Implements {@code raftkvctl data repair}, which salvages intact data from a corrupt data directory. */
    @Command(
            name = "repair",
            description = {
                "Salvage intact data from a corrupt data directory into a new directory.",
                "The command copies an intact snapshot and the subsequent log entries, up to the first"
                        + " corrupt entry. The original directory is not modified.",
                "If the cluster still has quorum, run 'raftkvctl replace' instead. It rebuilds the node from the"
                        + " other members, which have all the data.",
                "Exits with code 11 if nothing can be salvaged."
            },
            footer = {
                "raftkvctl data repair /var/lib/raftkv --to /var/tmp/salvaged --dry-run",
                "raftkvctl data repair --node node1 --to /var/tmp/salvaged"
            })
    static final class DataRepairCommand extends OfflineDataCommand {
        @Option(
                names = "--to",
                paramLabel = "DIR",
                required = true,
                description = "The new directory, on the same machine as the data. It must not exist yet.")
        private Path target;

        @Option(names = "--dry-run", description = "Show what can be salvaged without writing anything.")
        private boolean dryRun;

        @Override
        List<String> arguments() {
            return dryRun ? List.of("repair", "--to=" + target, "--dry-run") : List.of("repair", "--to=" + target);
        }
    }

    /** Implements {@code raftkvctl data verify}, which checks a stopped node's data for corruption. */
    @Command(
            name = "verify",
            description = {
                "Check a stopped node's data for corruption.",
                "The command reads all data that the node needs, and reports each problem with its"
                        + " file and offset.",
                "Exits with code 0 if the data is intact, 10 if the node can start despite the"
                        + " corruption, or 11 if required data is corrupt. A torn write at the end of the WAL is"
                        + " harmless and counts as intact."
            },
            footer = {"raftkvctl data verify /var/lib/raftkv", "raftkvctl data verify --node node2"})
    static final class DataVerifyCommand extends OfflineDataCommand {
        @Override
        List<String> arguments() {
            return List.of("check");
        }
    }

    /** Implements {@code raftkvctl data wal-dump}, which prints a stopped node's WAL entries. */
    @Command(
            name = "wal-dump",
            description = {
                "Print a stopped node's WAL entries, with their files and offsets.",
                "If the WAL is corrupt, the command prints the entries before the corruption and exits with code 11."
                        + " With '-o json', each line is a JSON object, and the last line reports the overall"
                        + " result."
            },
            footer = {
                "raftkvctl data wal-dump --node node2 --from 9000",
                "raftkvctl data wal-dump /var/lib/raftkv --from 9000 --to 9010 --values"
            })
    static final class DataWalDumpCommand extends OfflineDataCommand {
        @Option(names = "--from", paramLabel = "N", description = "Start at this log index.")
        private Long from;

        @Option(
                names = "--to",
                paramLabel = "N",
                description = "Stop after this log index. Later entries are not checked.")
        private Long to;

        @Option(names = "--values", description = "Show values, not only their sizes.")
        private boolean values;

        @Override
        List<String> arguments() {
            List<String> arguments = new ArrayList<>(List.of("wal-dump"));
            if (from != null) {
                arguments.add("--from=" + from);
            }
            if (to != null) {
                arguments.add("--to=" + to);
            }
            if (values) {
                arguments.add("--values");
            }
            return arguments;
        }

        @Override
        boolean isStream() {
            return true;
        }
    }
}
