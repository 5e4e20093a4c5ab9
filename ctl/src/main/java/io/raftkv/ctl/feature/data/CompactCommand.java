package io.raftkv.ctl.feature.data;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.node.CompactResponse;
import io.raftkv.api.node.RetainedFiles;
import io.raftkv.ctl.base.client.BackupPositionClient;
import io.raftkv.ctl.base.client.RevisionsClient;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.BestEffort;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Implements {@code raftkvctl compact}, which reclaims disk space one node at a time. */
@Command(
        name = "compact",
        description = {
            "Reclaim the disk space used by deleted values, one node at a time.",
            "Each node compacts its database, takes and verifies a snapshot, and deletes older snapshots"
                    + " and WAL segments. The node keeps serving clients. Existing backups still hold the"
                    + " deleted values. The cluster's revision history is emptied, even with --node.",
            "Set-aside data, and files that Raft, a backup or a running read still needs, are kept. The command"
                    + " then names them and exits with code 3, as it does if some nodes were not compacted. The"
                    + " default --timeout is six hours per node."
        },
        footer = {"raftkvctl compact", "raftkvctl compact --node node2"})
public final class CompactCommand extends ChangeCommand {
    private static final Duration TIMEOUT = Duration.ofHours(6);

    @Option(names = "--node", paramLabel = "ID", description = "Compact only this node.")
    private String only;

    private record Result(List<CompactResponse> nodes) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        ClusterStatus status = invocation.clusterProbe().collect();
        if (!status.hasLeader()) {
            throw CtlException.refused("compaction needs a leader, and no leader is reachable", "raftkvctl doctor");
        }
        List<NodeStatus> nodes = only != null
                ? List.of(status.require(only))
                : status.members().stream()
                        .sorted(Comparator.comparing(node -> node.id().equals(status.leader())))
                        .toList();
        return Change.printing(
                invocation, plan(invocation, nodes, status), Consent.IRREVERSIBLE, () -> compact(invocation, nodes));
    }

    private ExitCode compact(Invocation invocation, List<NodeStatus> nodes) {
        List<CompactResponse> compacted = new ArrayList<>();
        List<CtlException> failures = new ArrayList<>();
        for (NodeStatus node : nodes) {
            try {
                compacted.add(compact(invocation, node));
            } catch (CtlException e) {
                invocation.warn(node.id() + " was not compacted, and may still hold deleted values: " + e.getMessage()
                        + "; " + e.remedy().map(remedy -> remedy + ", then ").orElse("")
                        + command("run: raftkvctl compact --node %s", node.id()));
                failures.add(e);
            }
        }
        if (compacted.isEmpty() && !failures.isEmpty()) {
            throw failures.get(0);
        }
        invocation.print(report(compacted));
        return failures.isEmpty()
                        && compacted.stream().allMatch(node -> warnings(node).isEmpty())
                ? ExitCode.OK
                : ExitCode.PARTIAL;
    }

    private static Plan plan(Invocation invocation, List<NodeStatus> nodes, ClusterStatus status) {
        List<String> consequences = new ArrayList<>(List.of(
                "deleted and overwritten values can then be recovered only from a backup",
                "existing backups still hold the deleted values",
                "a watch cannot resume from an earlier revision",
                "a lagging node will need a snapshot"));
        if (mayHaveRevisionHistory(invocation)) {
            consequences.add("the revision history is emptied on every node: earlier revisions become unreadable,"
                    + " and watchers that are behind must list their keys again");
        }

        List<String> lowOnDisk = nodes.stream()
                .filter(NodeStatus::lacksDiskHeadroom)
                .map(NodeStatus::id)
                .toList();

        if (lowOnDisk.size() < nodes.size()) {
            consequences.add("the WAL that incremental backups need is kept until their next backup"
                    + (lowOnDisk.isEmpty() ? "" : ", except on " + String.join(", ", lowOnDisk)));
        }
        if (!lowOnDisk.isEmpty()) {
            consequences.add("nodes that are low on disk space (" + String.join(", ", lowOnDisk)
                    + ") delete the WAL that incremental backups need");
            consequences.addAll(recoveryGaps(invocation, lowOnDisk.containsAll(status.memberIds())));
        }
        return new Plan(
                "Compact " + invocation.context().name(),
                nodes.stream()
                        .map(node -> node.id() + ": compact the database, then delete older snapshots and WAL segments")
                        .toList(),
                consequences);
    }

    private static boolean mayHaveRevisionHistory(Invocation invocation) {
        return BestEffort.get(
                        () -> new RevisionsClient(invocation.client()).status().enabled())
                .orElse(true);
    }

    /** Describes the changes that incremental backups still need from the WAL that some nodes delete. */
    private static List<String> recoveryGaps(Invocation invocation, boolean allNodes) {
        String gap = "a gap in the recovery window" + (allNodes ? "" : " unless another node still has their WAL");
        try {
            return new BackupPositionClient(invocation.client())
                    .read().positions().stream()
                            .map(backup -> backup.lagMs() == 0
                                    ? backup.position().name()
                                            + " has every change so far; changes made before its next backup can leave "
                                            + gap
                                    : "the changes of the last "
                                            + HumanDuration.formatMillis(backup.lagMs())
                                            + " are not backed up to "
                                            + backup.position().name() + ", which leaves " + gap
                                            + command(
                                                    "; first run: raftkvctl backup create --incremental --repo %s",
                                                    backup.position().name()))
                            .toList();
        } catch (CtlException e) {
            return List.of("the backups could not be checked (" + e.getMessage()
                    + "); changes that are not backed up leave " + gap);
        }
    }

    private static CompactResponse compact(Invocation invocation, NodeStatus node) {
        if (!node.isUp()) {
            throw CtlException.refused(node.id() + " " + node.describeOutage(), "raftkvctl doctor");
        }
        node.requireResponsiveDisk();
        CompactResponse result;
        try (InterruptHook ignored = InterruptHook.withMessage(
                        invocation.output(),
                        () -> "interrupted; " + node.id() + " continues compacting in the background");
                ProgressBar progress = invocation.output().waiting("compacting " + node.id())) {
            result = invocation
                    .agentOf(node)
                    .withTimeout(invocation.timeoutOr(TIMEOUT))
                    .compact();
        }
        warnings(result).forEach(warning -> invocation.warn(node.id() + ": " + warning));
        return result;
    }

    /** Returns no warnings only if the node has confirmed that the deleted values are gone. */
    private static List<String> warnings(CompactResponse result) {
        return result.retained().stream().map(RetainedFiles::describe).toList();
    }

    private static CommandReport report(List<CompactResponse> compacted) {
        Table table = Table.of(
                Column.left("NODE"), Column.right("FREE BEFORE"), Column.right("FREE AFTER"), Column.right("TIME"));
        compacted.forEach(node -> table.row(
                node.nodeId(),
                HumanSize.format(node.freeBytesBefore()),
                HumanSize.format(node.freeBytesAfter()),
                HumanDuration.formatMillis(node.durationMs())));
        return CommandReport.of("Compaction", new Result(compacted))
                .table(table)
                .names(compacted.stream().map(CompactResponse::nodeId).toList());
    }
}
