package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.GroupCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupBranch;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

/** Groups the {@code raftkvctl backup branch} subcommands. */
@Command(
        name = "branch",
        description = {
            "List, retire and remove the branches of a cluster's backups.",
            "A restore, a rehearsal copy and a reverted data directory each start a branch. Any backup that belongs to only one"
                    + " branch identifies that branch."
        },
        subcommands = {BackupBranchListCommand.class, BackupBranchRetireCommand.class, BackupBranchRemoveCommand.class})
public final class BackupBranchCommand extends GroupCommand {

    /** Returns the branch that a backup identifies. */
    static BackupBranch branchOf(Repository repository, BranchTree tree, String id) throws IOException {
        List<BackupBranch> branches = tree.containing(repository.require(id));
        if (branches.size() != 1) {
            throw CtlException.usage(
                    id + " belongs to " + branches.size() + " branches",
                    "specify a branch's newest backup: " + listCommand(repository));
        }
        return branches.get(0);
    }

    /** Waits for the whole timeout, because without an answer the running branch looks like an abandoned one. */
    static Optional<HistoryPoint> liveHistory(Invocation invocation) {
        Optional<HistoryPoint> live = LiveHistory.find(invocation, invocation.timeout());
        if (live.isEmpty()) {
            invocation.warn("the cluster did not report its state, so it may be running on any open branch");
        }
        return live;
    }

    static void requireNotRunning(
            Repository repository, BranchTree tree, BackupBranch branch, Optional<HistoryPoint> live) {
        if (live.map(tree::branchesAt).equals(Optional.of(List.of(branch)))) {
            throw CtlException.refused(
                    "the running cluster is on the branch of " + branch.tip().id() + "; nothing was changed",
                    listCommand(repository));
        }
    }

    static String listCommand(Repository repository) {
        return command("raftkvctl backup branch list --repo %s", repository.location());
    }
}
