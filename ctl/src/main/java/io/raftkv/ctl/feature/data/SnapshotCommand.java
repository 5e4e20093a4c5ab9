package io.raftkv.ctl.feature.data;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.Quorum;
import io.raftkv.api.node.SnapshotResponse;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.cluster.SourceNode;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.AgentBinaryLocator;
import io.raftkv.ctl.base.host.Host;
import io.raftkv.ctl.base.host.HostCommand;
import io.raftkv.ctl.base.host.OfflineAgentRunner;
import io.raftkv.ctl.base.host.ShellScript;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.data.SnapshotCommand.SnapshotCreateCommand;
import io.raftkv.ctl.feature.data.SnapshotCommand.SnapshotDiffCommand;
import io.raftkv.ctl.feature.data.SnapshotCommand.SnapshotInspectCommand;
import io.raftkv.ctl.feature.data.SnapshotCommand.SnapshotListCommand;
import io.raftkv.disk.LocalDisk;
import io.raftkv.snapshot.PublishedSnapshot;
import io.raftkv.snapshot.SnapshotCandidate;
import io.raftkv.snapshot.SnapshotInvalidException;
import io.raftkv.snapshot.SnapshotManifest;
import io.raftkv.snapshot.SnapshotManifestCodec;
import io.raftkv.snapshot.SnapshotStore;
import io.raftkv.snapshot.SnapshotVerificationLevel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Groups the {@code raftkvctl snapshot} commands. */
@Command(
        name = "snapshot",
        description = "Take, list, inspect and compare snapshots.",
        subcommands = {
            SnapshotCreateCommand.class,
            SnapshotListCommand.class,
            SnapshotInspectCommand.class,
            SnapshotDiffCommand.class
        })
public final class SnapshotCommand extends GroupCommand {
    /** Implements {@code raftkvctl snapshot create}, which takes a snapshot and waits until it is durable. */
    @Command(
            name = "create",
            description = {
                "Take a snapshot, and wait until it is durable.",
                "The snapshot is taken on an up-to-date follower, unless you specify --node. The default"
                        + " --timeout is ten minutes. Exits with code 3 if there is no leader, because the snapshot may"
                        + " then lack acknowledged writes."
            },
            footer = {"raftkvctl snapshot create", "raftkvctl snapshot create --node node2"})
    static final class SnapshotCreateCommand extends ChangeCommand {
        @Option(names = "--node", paramLabel = "ID", description = "Take the snapshot on this node.")
        private String node;

        private record Created(String node, SnapshotResponse created) {}

        @Override
        protected Change prepare(Invocation invocation) throws IOException {
            ClusterStatus status = invocation.clusterProbe().collect();
            SourceNode source = source(status);
            String id = source.node().id();
            Plan plan = new Plan(
                    "Snapshot on " + id + " of " + invocation.context().name(),
                    List.of("take a snapshot on " + id + " (" + source.why() + ")"),
                    List.of());
            return Change.printing(invocation, plan, Consent.NOT_NEEDED, () -> create(invocation, status, source));
        }

        private static ExitCode create(Invocation invocation, ClusterStatus status, SourceNode source) {
            String id = source.node().id();
            invocation.info("Source " + id + " (" + source.why() + ")");
            SnapshotResponse created;
            try (ProgressBar ignored = invocation.output().waiting("snapshot on " + id)) {
                created = invocation
                        .agentOf(source.node())
                        .withTimeout(invocation.timeoutOr(SourceNode.SNAPSHOT_TIMEOUT))
                        .snapshot();
            }
            invocation.print(CommandReport.of("Snapshot", new Created(id, created))
                    .line(
                            id + ":" + created.snapshot(),
                            "  index " + created.index() + "  term " + created.term(),
                            "  " + HumanSize.format(created.sizeBytes()),
                            "  " + HumanDuration.formatMillis(created.durationMs()))
                    .name(created.snapshot()));
            if (created.warning() != null) {
                invocation.warn(created.warning());
            }
            // A leader keeps its role for a moment after it has lost quorum.
            long voting = status.nodes().stream().filter(NodeStatus::votes).count();
            boolean confirmed = status.hasLeader() && new Quorum(status.voters()).isReachedBy(voting);
            return confirmed || created.warning() == null ? ExitCode.OK : ExitCode.PARTIAL;
        }

        /**
         * Chooses the node. Without a leader, it is unknown which node has every acknowledged write. The snapshot is
         * still useful, but the exit code is 3.
         */
        private SourceNode source(ClusterStatus status) {
            if (node != null) {
                return SourceNode.named(status, node);
            }
            return status.hasLeader()
                    ? SourceNode.choose(status)
                    : SourceNode.mostUpToDateFirst(status).get(0);
        }
    }

    /** Implements {@code raftkvctl snapshot diff}, which compares two local snapshots. */
    @Command(
            name = "diff",
            description = {
                "Compare two snapshots on this machine.",
                "The output covers added, removed and changed keys, and membership changes. Values are"
                        + " never shown. The agents that took the snapshots may be running."
            },
            footer = {"raftkvctl snapshot diff /var/tmp/raftkv-old /var/lib/raftkv --keys 20"})
    static final class SnapshotDiffCommand extends CtlCommand {
        @Option(
                names = "--keys",
                paramLabel = "N",
                defaultValue = "0",
                description = "Show the names of the first N keys that differ.")
        private int keys;

        @Parameters(
                index = "0",
                paramLabel = "A",
                description = "First snapshot: a 'snapshot-<index>' directory, or a data directory to use its newest"
                        + " snapshot.")
        private Path a;

        @Parameters(
                index = "1",
                paramLabel = "B",
                description = "Second snapshot, usually the later one, in the same form as A.")
        private Path b;

        @Override
        protected ExitCode run(Invocation invocation) {
            String program = AgentBinaryLocator.find(invocation.environment()).toString();
            OfflineAgentRunner agent = new OfflineAgentRunner(invocation.hosts().thisMachine(), program, false);
            return OfflineDataCommand.runAndPrint(
                    invocation.output(),
                    agent.exitWithParent(),
                    List.of("snapshot-diff", "--keys=" + keys),
                    List.of(a.toAbsolutePath().toString(), b.toAbsolutePath().toString()),
                    false);
        }
    }

    /** Implements {@code raftkvctl snapshot inspect}, which verifies a local snapshot and shows its manifest. */
    @Command(
            name = "inspect",
            description = {
                "Verify a snapshot on this machine and show its details.",
                "Exits with code 11 if the snapshot is corrupt."
            },
            footer = {"raftkvctl snapshot inspect /var/lib/raftkv"})
    static final class SnapshotInspectCommand extends CtlCommand {
        @Parameters(
                paramLabel = "DIR",
                description = "A 'snapshot-<index>' directory, or a data directory to use its newest snapshot.")
        private Path directory;

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            Path snapshot = snapshot();
            SnapshotManifest manifest = SnapshotVerificationLevel.FULL.verify(new LocalDisk(), snapshot);
            String members = manifest.members().stream()
                    .map(member -> member.id() + " (" + member.suffrage() + ")")
                    .collect(Collectors.joining(", "));
            invocation.print(CommandReport.of("SnapshotManifest", manifest)
                    .line("snapshot    ", snapshot)
                    .line("cluster     ", manifest.clusterId(), "  epoch ", manifest.epoch())
                    .line("index       ", manifest.index(), "  term ", manifest.term())
                    .line("revision    ", manifest.revision())
                    .line("keys        ", manifest.keyCount(), "  ", HumanSize.format(manifest.dataBytes()))
                    .line("state hash  ", manifest.stateHash())
                    .line("members     ", members)
                    .line("created     ", Instant.ofEpochMilli(manifest.createdMillis()), " by ", manifest.createdBy())
                    .line(
                            "files       ",
                            manifest.files().size(),
                            ", ",
                            HumanSize.format(manifest.sizeBytes()),
                            ", all SHA-256 checksums match")
                    .name(snapshot.toString()));
            return ExitCode.OK;
        }

        private Path snapshot() throws IOException {
            if (!Files.isDirectory(directory.resolve("snapshots"))) {
                return directory;
            }
            return new SnapshotStore(new LocalDisk(), directory)
                    .newest()
                    .orElseThrow(() -> CtlException.notFound(
                            directory + " has no usable snapshot",
                            command("raftkvctl snapshot list --data-dir %s", directory)))
                    .directory();
        }
    }

    /** Implements {@code raftkvctl snapshot list}, which lists each node's snapshots. */
    @Command(
            name = "list",
            description = {
                "List each node's snapshots.",
                "The command reads the data directory of every node in the context, locally or over SSH."
                        + " With --data-dir, it reads only that local directory. The agents do not need"
                        + " to be running."
            },
            footer = {"raftkvctl snapshot list", "raftkvctl snapshot list --data-dir /var/lib/raftkv"})
    static final class SnapshotListCommand extends CtlCommand {
        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description = "List only the snapshots in this data directory.")
        private Path dataDirectory;

        record Item(
                String node,
                String path,
                Long index,
                Long term,
                Long epoch,
                Long keys,
                Long sizeBytes,
                Long createdMillis,
                String problem) {}

        private record Items(List<Item> snapshots) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            List<Item> items = new ArrayList<>();
            List<NodeEntry> remote = dataDirectory != null
                    ? List.of()
                    : invocation.context().nodes().stream()
                            .filter(node -> node.ssh().isPresent())
                            .toList();
            Map<String, Path> localDirectories = localDirectories(invocation);
            if (localDirectories.isEmpty() && remote.isEmpty()) {
                throw CtlException.notFound(
                        "the context has no local data directory and no SSH host", "--data-dir DIR");
            }
            for (Map.Entry<String, Path> local : localDirectories.entrySet()) {
                for (SnapshotCandidate found : new SnapshotStore(new LocalDisk(), local.getValue()).candidates()) {
                    Optional<SnapshotManifest> manifest = found.snapshot().map(PublishedSnapshot::manifest);
                    items.add(item(local.getKey(), found.directory().toString(), manifest, found.problem()));
                }
            }
            List<Optional<List<Item>>> remoteResults = Parallel.map(remote, node -> {
                try {
                    return Optional.of(listOnHost(invocation.hosts().host(node), node.dataDirectory()));
                } catch (CtlException e) {
                    invocation.warn("the snapshots of " + node.id() + " are not listed: " + e.getMessage());
                    return Optional.empty();
                }
            });
            remoteResults.forEach(result -> result.ifPresent(items::addAll));
            Table table = Table.of(
                    Column.left("NODE"),
                    Column.right("INDEX"),
                    Column.right("TERM"),
                    Column.right("EPOCH"),
                    Column.right("KEYS"),
                    Column.right("SIZE"),
                    Column.right("AGE"),
                    Column.left("STATE"),
                    Column.left("PATH").wide());
            items.forEach(item -> addRow(table, item));
            invocation.print(CommandReport.of("SnapshotList", new Items(items))
                    .table(table)
                    .names(items.stream().map(Item::path).toList()));
            if (items.stream().anyMatch(item -> item.problem() != null)) {
                return ExitCode.DAMAGED;
            }
            return remoteResults.contains(Optional.empty()) ? ExitCode.PARTIAL : ExitCode.OK;
        }

        /** Lists the snapshots with the host's shell tools, so that the agent's version does not matter. */
        static List<Item> listOnHost(Host host, Path data) {
            String[] parts = host.require(HostCommand.of(
                                    "sh",
                                    "-c",
                                    ShellScript.load("list-snapshots.sh"),
                                    "list snapshots",
                                    data.toString(),
                                    SnapshotManifest.FILE_NAME)
                            .asRoot(host.usesSudo()))
                    .text()
                    .split("\0", -1);
            List<Item> items = new ArrayList<>();
            for (int i = 0; i + 2 < parts.length; i += 3) {
                try {
                    SnapshotManifest manifest = SnapshotManifestCodec.decode(
                            Path.of(parts[i]), parts[i + 2].getBytes(StandardCharsets.UTF_8));
                    List<String> files = parts[i + 1].lines().toList();
                    Optional<String> problem = manifest.files().stream()
                            .filter(file -> !files.contains(file.name() + " " + file.sizeBytes()))
                            .map(file -> "file " + file.name() + " is missing or has the wrong size")
                            .findFirst();
                    Optional<SnapshotManifest> usable = problem.isEmpty() ? Optional.of(manifest) : Optional.empty();
                    items.add(item(host.node(), parts[i], usable, problem.orElse(null)));
                } catch (SnapshotInvalidException e) {
                    items.add(item(host.node(), parts[i], Optional.empty(), e.reason()));
                }
            }
            items.sort(Comparator.comparing(Item::index, Comparator.nullsLast(Comparator.reverseOrder())));
            return items;
        }

        /** Returns the data directories on this machine by node ID. */
        private Map<String, Path> localDirectories(Invocation invocation) {
            if (dataDirectory != null) {
                return Map.of("-", dataDirectory);
            }
            Map<String, Path> localDirectories = new LinkedHashMap<>();
            for (NodeEntry node : invocation.context().nodes()) {
                node.dataDir()
                        .filter(directory -> node.isLocal() && Files.isDirectory(directory))
                        .ifPresent(directory -> localDirectories.put(node.id(), directory));
            }
            return localDirectories;
        }

        private static Item item(String node, String path, Optional<SnapshotManifest> usable, String problem) {
            if (usable.isEmpty()) {
                return new Item(node, path, null, null, null, null, null, null, problem);
            }
            SnapshotManifest manifest = usable.get();
            return new Item(
                    node,
                    path,
                    manifest.index(),
                    manifest.term(),
                    manifest.epoch(),
                    manifest.keyCount(),
                    manifest.sizeBytes(),
                    manifest.createdMillis(),
                    null);
        }

        private static void addRow(Table table, Item item) {
            Duration age = item.createdMillis() == null
                    ? null
                    : Duration.ofMillis(Math.max(0, System.currentTimeMillis() - item.createdMillis()));
            table.row(
                    item.node(),
                    item.index(),
                    item.term(),
                    item.epoch(),
                    item.keys(),
                    item.sizeBytes() == null ? null : HumanSize.format(item.sizeBytes()),
                    age == null ? null : HumanDuration.format(age),
                    item.problem() == null ? Cell.of("usable", TextStyle.GOOD) : Cell.of(item.problem(), TextStyle.BAD),
                    item.path());
        }
    }
}
