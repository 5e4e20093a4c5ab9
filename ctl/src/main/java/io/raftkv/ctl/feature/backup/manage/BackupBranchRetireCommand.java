package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.SuccessionFile;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code raftkvctl backup branch retire}, the operator's confirmation that one branch has replaced another.
 */
@Command(
        name = "retire",
        description = {
            "Confirm that a branch has been replaced, so that its backups can expire.",
            "The branch becomes part of its successor's history: --to-time selects from it, and the retention rules count the backups of"
                    + " both together. A completed in-place restore does this automatically.",
            "A later backup of the retired branch cancels the confirmation."
        },
        footer = "raftkvctl backup branch retire b-20261217T020001Z --repo main")
final class BackupBranchRetireCommand extends ChangeCommand {
    @Parameters(
            paramLabel = "ID",
            completionCandidates = BackupIdCompletions.class,
            description = "A backup of the branch to retire.")
    private String id;

    @Option(
            names = "--successor",
            paramLabel = "ID",
            completionCandidates = BackupIdCompletions.class,
            description = "A backup of the branch that has replaced it (default: the running cluster's branch).")
    private String successorId;

    @Mixin
    private RepositoryOption repository;

    private record Retired(String repository, String branch, String successor) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        Repository opened = repository.open(invocation);
        Optional<HistoryPoint> live = BackupBranchCommand.liveHistory(invocation);
        BranchTree tree = BranchTree.read(opened);
        BackupBranch branch = BackupBranchCommand.branchOf(opened, tree, id);
        BackupBranchCommand.requireNotRunning(opened, tree, branch, live);
        BackupBranch successor = successor(opened, tree, live);
        if (successor.equals(branch)
                || !successor.tip().clusterId().equals(branch.tip().clusterId())) {
            throw CtlException.usage(
                    "the successor must be another branch of the same cluster",
                    BackupBranchCommand.listCommand(opened));
        }
        Plan plan = new Plan(
                "Retire the branch of " + branch.tip().describe(),
                List.of("record that the branch of " + successor.tip().describe() + " has replaced it"),
                List.of("the next prune may delete all of the retired branch's backups"));
        return Change.of(invocation, plan, Consent.YES, () -> {
            new SuccessionFile(opened).update(current -> current.retire(branch, successor));
            return CommandReport.of(
                            "BackupBranchRetired",
                            new Retired(
                                    opened.location(),
                                    branch.tip().id(),
                                    successor.tip().id()))
                    .line("retired the branch of ", branch.tip().id())
                    .name(branch.tip().id());
        });
    }

    private BackupBranch successor(Repository opened, BranchTree tree, Optional<HistoryPoint> live) throws IOException {
        if (successorId != null) {
            return BackupBranchCommand.branchOf(opened, tree, successorId);
        }
        List<BackupBranch> running = live.map(tree::branchesAt).orElse(List.of());
        if (running.size() == 1) {
            return running.get(0);
        }
        throw live.isPresent() && running.isEmpty()
                ? CtlException.refused(
                        "the running cluster's branch has no backup yet",
                        command("raftkvctl backup create --repo %s", opened.location()))
                : CtlException.usage("no running cluster shows which branch is current", "add --successor ID");
    }
}
