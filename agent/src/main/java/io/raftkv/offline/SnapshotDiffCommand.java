package io.raftkv.offline;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.AgentExitCode;
import io.raftkv.api.OfflineException;
import io.raftkv.command.KeyNamespace;
import io.raftkv.disk.Disk;
import io.raftkv.rocks.RocksKeySpace;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkv-agent offline snapshot-diff}, which shows the keys that differ between two snapshots. */
@Command(
        name = "snapshot-diff",
        description = {
            "Show the keys added, removed or changed between two snapshots.",
            "Values are never shown. Snapshots are immutable, so the agent can keep running."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  raftkv-agent offline snapshot-diff --keys 20 /var/tmp/restored /var/lib/raftkv"})
final class SnapshotDiffCommand extends OfflineSubcommand {
    @Option(names = "--keys", paramLabel = "N", defaultValue = "0", description = "List the first N keys that differ.")
    private int keys;

    @Parameters(
            index = "0",
            paramLabel = "A",
            description = "A snapshot-<index> directory, or a data directory to use its newest snapshot.")
    private Path a;

    @Parameters(index = "1", paramLabel = "B", description = "The snapshot to compare with A, usually the later one.")
    private Path b;

    @Override
    AgentExitCode run() throws IOException {
        requireNotNegative("--keys", keys, 20);
        LocatedSnapshot before = locate(disk, a);
        LocatedSnapshot after = locate(disk, b);
        try {
            SnapshotComparison comparison = SnapshotComparison.of(
                    before.directory(), before.manifest(), after.directory(), after.manifest(), keys);
            print("SnapshotComparison", comparison, comparison.lines());
            return AgentExitCode.OK;
        } catch (KeySpaceException e) {
            throw new OfflineException(
                    AgentExitCode.DAMAGED, e.getMessage(), "raftkvctl snapshot inspect to see the corruption");
        }
    }

    private record LocatedSnapshot(Path directory, SnapshotManifest manifest) {}

    private static LocatedSnapshot locate(Disk disk, Path argument) throws IOException {
        Path path = argument.toAbsolutePath().normalize();
        if (disk.exists(path.resolve("snapshots"))) {
            PublishedSnapshot newest = new SnapshotStore(disk, path)
                    .newest()
                    .orElseThrow(() -> new OfflineException(
                            AgentExitCode.NOT_FOUND,
                            path + " has no usable snapshot",
                            command("raftkvctl snapshot list --data-dir %s", path)));
            return new LocatedSnapshot(newest.directory(), newest.manifest());
        }
        if (!disk.exists(path.resolve(SnapshotManifest.FILE_NAME))) {
            throw new OfflineException(
                    AgentExitCode.NOT_FOUND,
                    path + " is neither a snapshot nor a data directory",
                    "raftkvctl snapshot list to see the available snapshots");
        }
        try {
            return new LocatedSnapshot(path, SnapshotVerificationLevel.QUICK.verify(disk, path));
        } catch (SnapshotInvalidException e) {
            throw new OfflineException(AgentExitCode.DAMAGED, e.getMessage(), "choose another snapshot");
        }
    }

    /**
     * The differences between snapshot A and snapshot B.
     *
     * @param rewritten the keys that were rewritten with the same value
     * @param membersAdded the added members, by ID and address; a member whose address or suffrage changed is in both
     *     lists
     * @param keys the first differences, without values
     */
    record SnapshotComparison(
            SnapshotDiffCommand.SnapshotComparison.Side a,
            SnapshotDiffCommand.SnapshotComparison.Side b,
            DiffTotals added,
            DiffTotals removed,
            DiffTotals changed,
            DiffTotals rewritten,
            List<String> membersAdded,
            List<String> membersRemoved,
            List<KeyDifference> keys) {
        record Side(
                String snapshot,
                String clusterId,
                long epoch,
                long term,
                long index,
                String stamp,
                long keyCount,
                long dataBytes,
                String stateHash) {
            static Side of(Path directory, SnapshotManifest manifest) {
                return new Side(
                        directory.toString(),
                        manifest.clusterId().toString(),
                        manifest.epoch(),
                        manifest.term(),
                        manifest.index(),
                        TextOutputBuilder.time(manifest.stampMillis()),
                        manifest.keyCount(),
                        manifest.dataBytes(),
                        manifest.stateHash());
            }
        }

        /** Compares the snapshots by reading every key in both. */
        static SnapshotComparison of(
                Path directoryA, SnapshotManifest manifestA, Path directoryB, SnapshotManifest manifestB, int keys) {
            List<String> membersA = members(manifestA);
            List<String> membersB = members(manifestB);
            try (KeySpaceView a = RocksKeySpace.openReadOnly(directoryA);
                    KeySpaceView b = RocksKeySpace.openReadOnly(directoryB)) {
                StateDiff diff = StateDiff.of(a, b, keys, KeyNamespace.DATA);
                return new SnapshotComparison(
                        Side.of(directoryA, manifestA),
                        Side.of(directoryB, manifestB),
                        diff.totals("only_b"),
                        diff.totals("only_a"),
                        diff.totals("value", "flags", "holder"),
                        diff.totals("revision", "metadata"),
                        without(membersB, membersA),
                        without(membersA, membersB),
                        diff.firstDifferences());
            }
        }

        private static List<String> members(SnapshotManifest manifest) {
            return manifest.members().stream()
                    .map(member -> member.id() + " " + member.address() + " " + member.suffrage())
                    .toList();
        }

        private static List<String> without(List<String> all, List<String> excluded) {
            return all.stream().filter(each -> !excluded.contains(each)).toList();
        }

        TextOutputBuilder lines() {
            TextOutputBuilder textOutputBuilder = new TextOutputBuilder()
                    .field("added", text(added))
                    .field("removed", text(removed))
                    .field("changed", text(changed))
                    .field(
                            "rewritten",
                            rewritten.keys() == 0 ? null : text(rewritten) + ", with the same value as before")
                    .field("members added", membersAdded.isEmpty() ? null : String.join(", ", membersAdded))
                    .field("members removed", membersRemoved.isEmpty() ? null : String.join(", ", membersRemoved))
                    .field(
                            "cluster",
                            a.clusterId().equals(b.clusterId())
                                    ? null
                                    : "DIFFERENT: " + a.clusterId() + " and " + b.clusterId());
            textOutputBuilder.table(
                    List.of("", "INDEX", "TERM", "EPOCH", "TIME", "KEYS", "BYTES", "SNAPSHOT"),
                    List.of(row("A", a), row("B", b)));
            return textOutputBuilder.table(
                    List.of("KEY", "A", "B", "CHANGE"),
                    keys.stream()
                            .map(key -> List.of(
                                    new PrintableBytes(key.key(), key.encoding()).text(),
                                    revision(key.revisionA()),
                                    revision(key.revisionB()),
                                    change(key.kind())))
                            .toList());
        }

        private static String text(DiffTotals diffTotals) {
            return diffTotals.keys() + " keys, " + diffTotals.bytes() + " bytes";
        }

        private static List<String> row(String name, Side side) {
            return List.of(
                    name,
                    "" + side.index(),
                    "" + side.term(),
                    "" + side.epoch(),
                    "" + side.stamp(),
                    "" + side.keyCount(),
                    "" + side.dataBytes(),
                    side.snapshot());
        }

        private static String revision(Long revision) {
            return revision == null ? "absent" : "revision " + revision;
        }

        private static String change(String kind) {
            return switch (kind) {
                case "only_a" -> "removed";
                case "only_b" -> "added";
                case "value" -> "changed";
                case "flags", "holder" -> "changed " + kind;
                default -> "rewritten";
            };
        }
    }
}
