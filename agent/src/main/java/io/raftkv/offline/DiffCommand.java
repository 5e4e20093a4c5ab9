package io.raftkv.offline;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.command.KeyNamespace;
import io.raftkv.disk.Disk;
import io.raftkv.node.bootstrap.DataDirectoryReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline diff}, which compares two stopped members' data. */
@Command(
        name = "diff",
        description = {
            "Compare the data of two stopped members.",
            "The members are compared at the last index that both have. The output shows keys, never values."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:no difference", "14:the members differ"},
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline diff /mnt/node1/raftkv /mnt/node2/raftkv"})
final class DiffCommand extends OfflineSubcommand {
    @Mixin
    private WorkDirOption workDirectory;

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "20",
            description = "How many differing keys to list (default: 20).")
    private int limit;

    @Parameters(index = "0", paramLabel = "DIR_A", description = "Data directory of a stopped node.")
    private Path directoryA;

    @Parameters(index = "1", paramLabel = "DIR_B", description = "Data directory of another stopped member.")
    private Path directoryB;

    @Override
    AgentExitCode run() throws IOException {
        requireNotNegative("--limit", limit, 20);
        if (directoryA
                .toAbsolutePath()
                .normalize()
                .equals(directoryB.toAbsolutePath().normalize())) {
            throw new OfflineException(
                    AgentExitCode.USAGE,
                    "both directories are " + directoryA,
                    "specify the data directories of two members");
        }
        try (LockedDataDirectory a = LockedDataDirectory.openForReading(disk, directoryA);
                LockedDataDirectory b = LockedDataDirectory.openForReading(disk, directoryB)) {
            DataDirectoryReport reportA = a.inspect(disk);
            DataDirectoryReport reportB = b.inspect(disk);
            warnIfCorrupt(reportA);
            warnIfCorrupt(reportB);
            ReplicaComparison comparison = ReplicaComparison.of(disk, reportA, reportB, limit, workDirectory.path());
            print("Comparison", comparison, comparison.lines());
            return comparison.same() ? AgentExitCode.OK : AgentExitCode.DIFFERENT;
        }
    }

    /**
     * The result of {@code offline diff}. The nodes are compared at the highest index at which both can be rebuilt and
     * share the same history, so either may be ahead.
     *
     * @param differingKeys the total number of differing keys, of which {@code differences} lists the first
     */
    record ReplicaComparison(
            String clusterId,
            long index,
            long term,
            long epoch,
            boolean same,
            DiffCommand.ReplicaComparison.Side a,
            DiffCommand.ReplicaComparison.Side b,
            long differingKeys,
            List<KeyDifference> differences) {
        /** One node's state at the compared index, and its highest recoverable index. */
        record Side(String dataDir, String stateHash, long keyCount, long revision, long reaches) {}

        /** @throws OfflineException if there is no common index, or either state is corrupt */
        static ReplicaComparison of(
                Disk disk, DataDirectoryReport a, DataDirectoryReport b, int limit, Path workDirectory)
                throws IOException {
            requireSameCluster(a, b);
            RecoverableRange rangeA = RecoverableRange.of(a);
            RecoverableRange rangeB = RecoverableRange.of(b);
            EpochLogPosition epochLogPosition = lastCommonPosition(a, rangeA, b, rangeB);
            long index = epochLogPosition.index();
            try (RebuiltState stateOfA =
                            RebuiltState.of(disk, a, rangeA.baseOf(index).orElseThrow(), index, workDirectory);
                    RebuiltState stateOfB =
                            RebuiltState.of(disk, b, rangeB.baseOf(index).orElseThrow(), index, workDirectory)) {
                // Recompute from the keys, so that a wrong header cannot make two states look equal.
                stateOfA.verifyTotals(a);
                stateOfB.verifyTotals(b);
                boolean same = stateOfA.header().hash().equals(stateOfB.header().hash())
                        && stateOfA.header().revision() == stateOfB.header().revision();
                StateDiff diff =
                        StateDiff.of(stateOfA.reader(), stateOfB.reader(), same ? 0 : limit, KeyNamespace.values());
                return new ReplicaComparison(
                        a.clusterId().map(Object::toString).orElse(null),
                        index,
                        epochLogPosition.term(),
                        epochLogPosition.epoch(),
                        same,
                        side(a, rangeA, stateOfA),
                        side(b, rangeB, stateOfB),
                        diff.count(),
                        diff.firstDifferences());
            }
        }

        private static Side side(DataDirectoryReport report, RecoverableRange recoverableRange, RebuiltState state) {
            return new Side(
                    report.path().toString(),
                    state.header().hash().toHex(),
                    state.header().keyCount(),
                    state.header().revision(),
                    recoverableRange.highest().orElse(0L));
        }

        private static void requireSameCluster(DataDirectoryReport a, DataDirectoryReport b) throws OfflineException {
            if (!a.clusterId().equals(b.clusterId())) {
                throw new OfflineException(
                        AgentExitCode.REFUSED,
                        a.path() + " belongs to cluster "
                                + a.clusterId().map(Object::toString).orElse("unknown") + ", " + b.path() + " to "
                                + b.clusterId().map(Object::toString).orElse("unknown"),
                        "compare two members of the same cluster");
            }
        }

        private static EpochLogPosition lastCommonPosition(
                DataDirectoryReport a, RecoverableRange ofA, DataDirectoryReport b, RecoverableRange ofB)
                throws OfflineException {
            long highest = Math.min(ofA.highest().orElse(-1L), ofB.highest().orElse(-1L));
            long lowest = Math.max(ofA.lowest().orElse(0L), ofB.lowest().orElse(0L));
            for (long index = highest; index >= lowest; index--) {
                if (ofA.baseOf(index).isPresent() && ofB.baseOf(index).isPresent()) {
                    Optional<EpochLogPosition> place = ofA.positionOf(index);
                    if (place.isPresent() && place.equals(ofB.positionOf(index))) {
                        return place.get();
                    }
                }
            }
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    "there is no index at which both nodes can be rebuilt and have the same history: " + a.path()
                            + " has " + ofA.describe() + "; " + b.path() + " has " + ofB.describe(),
                    "start both, wait until they have caught up, stop them, and compare again");
        }

        TextOutputBuilder lines() {
            TextOutputBuilder textOutputBuilder = new TextOutputBuilder()
                    .field("result", same ? "same" : "DIFFERENT: " + differingKeys + " keys")
                    .field("at index", index + " (term " + term + ", epoch " + epoch + ")")
                    .field("cluster", clusterId)
                    .table(
                            List.of("", "DATA DIR", "STATE HASH", "KEYS", "REVISION", "REACHES"),
                            List.of(row("A", a), row("B", b)));
            textOutputBuilder.table(
                    List.of("SPACE", "KEY", "A", "B", "DIFFERENCE"),
                    differences.stream().map(ReplicaComparison::row).toList());
            if (differingKeys > differences.size()) {
                textOutputBuilder.line("… and " + (differingKeys - differences.size()) + " more (--limit)");
            }
            return textOutputBuilder;
        }

        private static List<String> row(String name, Side side) {
            return List.of(
                    name,
                    side.dataDir(),
                    side.stateHash(),
                    "" + side.keyCount(),
                    "" + side.revision(),
                    "" + side.reaches());
        }

        private static List<String> row(KeyDifference difference) {
            return List.of(
                    difference.space(),
                    new PrintableBytes(difference.key(), difference.encoding()).text(),
                    difference.revisionA() == null ? "absent" : "revision " + difference.revisionA(),
                    difference.revisionB() == null ? "absent" : "revision " + difference.revisionB(),
                    difference.kind());
        }
    }
}
