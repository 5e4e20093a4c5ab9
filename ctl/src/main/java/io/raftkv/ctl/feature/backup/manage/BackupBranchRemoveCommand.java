package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BackupPruner;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.RetentionDecision;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl backup branch remove}, which deletes an abandoned branch. */
@Command(
        name = "remove",
        description = {
            "Delete the backups of an abandoned branch, such as a rehearsal or an aborted restore.",
            "Backups that the branch shares with another branch are kept.",
            "Exits with code 6 if the context's cluster does not respond, is on the branch, or has no other verified branch. Exits with code 3 if"
                    + " some backups cannot be deleted yet, for example because of Object Lock."
        },
        footer = "raftkvctl backup branch remove b-20261217T020001Z --repo main --dry-run")
final class BackupBranchRemoveCommand extends ChangeCommand {
    @Parameters(
            paramLabel = "ID",
            completionCandidates = BackupIdCompletions.class,
            description = "A backup of the branch to delete.")
    private String id;

    @Option(names = "--accept-data-loss", description = "Delete the branch even if the cluster does not respond.")
    private boolean acceptDataLoss;

    @Mixin
    private RepositoryOption repository;

    private record Removed(String repository, List<String> deleted, List<String> kept) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        Repository opened = repository.open(invocation);
        Optional<HistoryPoint> live = BackupBranchCommand.liveHistory(invocation);
        if (live.isEmpty() && !acceptDataLoss) {
            throw Hazard.DATA_LOSS.refusal(
                    "the branch may be the cluster's own; nothing was deleted",
                    "repeat the command once the cluster responds: raftkvctl status");
        }
        List<CatalogEntry> backups = removable(opened, live);
        Plan plan = new Plan(
                "Delete the branch of " + backups.get(0).describe() + " in " + opened.location(),
                backups.stream().map(entry -> "delete " + entry.id()).toList(),
                List.of(
                        "LOST: all data that was written only on this branch",
                        "make sure that no cluster is still running on this branch"));
        // The lock is acquired afterward, so that an unanswered prompt does not block backups.
        return Change.printing(invocation, plan, Consent.YES, () -> {
            try (RepositoryLock lock =
                    opened.lockExclusive("backup branch remove", invocation.output()::warnUnlessQuiet)) {
                if (!removable(opened, live).equals(backups)) {
                    throw CtlException.refused(
                            "the branch has changed since the plan was shown, so it may be in use; nothing was deleted",
                            BackupBranchCommand.listCommand(opened));
                }
                return remove(invocation, opened, new BackupPruner(opened, lock, Clock.systemUTC()), backups);
            }
        });
    }

    private List<CatalogEntry> removable(Repository opened, Optional<HistoryPoint> live) throws IOException {
        BranchTree tree = BranchTree.read(opened);
        BackupBranch branch = BackupBranchCommand.branchOf(opened, tree, id);
        BackupBranchCommand.requireNotRunning(opened, tree, branch, live);
        if (opened.verifiedEntries().stream()
                .noneMatch(entry -> entry.clusterId().equals(branch.tip().clusterId()) && !branch.contains(entry))) {
            throw CtlException.refused(
                    "no other branch of this cluster has a verified backup; nothing was deleted",
                    command("raftkvctl backup create --repo %s", opened.location()));
        }
        return tree.exclusiveTo(branch);
    }

    private static ExitCode remove(
            Invocation invocation, Repository opened, BackupPruner pruner, List<CatalogEntry> backups)
            throws IOException {
        List<RetentionDecision> decisions = pruner.decideRemoval(backups);
        List<String> deleted = new ArrayList<>();
        pruner.execute(decisions, entry -> deleted.add(entry.id()));
        List<RetentionDecision> kept =
                decisions.stream().filter(RetentionDecision::kept).toList();
        CommandReport report = CommandReport.of(
                        "BackupBranchRemoved",
                        new Removed(
                                opened.location(),
                                deleted,
                                kept.stream()
                                        .map(decision -> decision.entry().id())
                                        .toList()))
                .names(deleted);
        deleted.forEach(backup -> report.line("deleted ", backup));
        kept.forEach(decision ->
                report.line("kept    ", decision.entry().id(), ": " + String.join(", ", decision.reasons())));
        invocation.print(report);
        return kept.isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
