package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BranchLifetime;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl backup branch list}. */
@Command(
        name = "list",
        description = {
            "List the branches of a repository's backups.",
            "A branch is 'running' if the context's cluster is on it, 'retired' if another branch has replaced it, and otherwise"
                    + " 'open'. Pruning keeps the newest backups of every branch that is not retired."
        },
        footer = "raftkvctl backup branch list --repo main")
final class BackupBranchListCommand extends CtlCommand {
    @Mixin
    private RepositoryOption repository;

    private record Branch(
            String newest,
            String state,
            String clusterId,
            long epoch,
            long index,
            long keyCount,
            List<String> backups,
            String began,
            String ended) {}

    private record Branches(String repository, List<Branch> branches) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Repository opened = repository.open(invocation);
        BranchTree tree = BranchTree.read(opened);
        List<BackupBranch> running = BackupBranchCommand.liveHistory(invocation)
                .map(tree::branchesAt)
                .orElse(List.of());
        List<BackupBranch> open = tree.histories().stream()
                .map(history -> history.branches().get(0))
                .toList();
        Table table = Table.of(
                Column.left("NEWEST"),
                Column.left("STATE"),
                Column.left("OLDEST"),
                Column.right("BACKUPS"),
                Column.right("EPOCH"),
                Column.right("INDEX"),
                Column.right("KEYS"),
                Column.left("CLUSTER"),
                Column.left("CREATED BY").wide());
        List<Branch> branches = new ArrayList<>();
        for (BackupBranch branch : tree.branches().stream()
                .sorted(BranchLifetime.likeliestFirst(tree))
                .toList()) {
            BranchLifetime lifetime = new BranchLifetime(tree, branch);
            CatalogEntry tip = branch.tip();
            String state = running.equals(List.of(branch)) ? "running" : open.contains(branch) ? "open" : "retired";
            List<String> ids = branch.entries().stream().map(CatalogEntry::id).toList();
            branches.add(new Branch(
                    tip.id(),
                    state,
                    tip.clusterId(),
                    tip.epoch(),
                    tip.last().index(),
                    tip.keyCount(),
                    ids,
                    lifetime.began(),
                    lifetime.ended()));
            table.row(
                    tip.id(),
                    state,
                    ids.get(ids.size() - 1),
                    ids.size(),
                    tip.epoch(),
                    tip.last().index(),
                    tip.keyCount(),
                    tip.clusterId(),
                    tip.createdBy());
        }
        CommandReport report = CommandReport.of("BackupBranches", new Branches(opened.location(), branches))
                .table(table, opened.location() + " has no backups yet")
                .names(branches.stream().map(Branch::newest).toList());
        // The table already shows that a retired branch has been replaced.
        branches.stream()
                .filter(branch -> tree.hasFork(Set.of()) && !branch.state().equals("retired"))
                .forEach(branch -> report.line(branch.newest() + ": " + branch.began() + ", and " + branch.ended()));
        invocation.print(report);
        if (tree.hasFork(Set.of())) {
            invocation.info(command(
                    "If a branch is the cluster's past, let it expire: raftkvctl backup branch retire ID --repo %s",
                    opened.location()));
            invocation.info(command(
                    "If it is a rehearsal or an aborted restore, delete it: raftkvctl backup branch remove ID --repo %s",
                    opened.location()));
        }
        return ExitCode.OK;
    }
}
