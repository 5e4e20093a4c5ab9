package io.raftkv.ctl.feature.backup;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.ConfirmationPrompt;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.BackupPruner;
import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.CatalogEntry;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.RetentionDecision;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl backup prune}, which deletes old backups according to a retention policy. */
@Command(
        name = "prune",
        description = {
            "Delete old backups according to a retention policy.",
            "With --dry-run, show which backups would be kept or deleted, and why.",
            "The rules apply separately to each branch that no other branch has replaced. See 'raftkvctl backup branch'.",
            "The newest verified backup of such a branch is always kept, as is every backup that a retained"
                    + " incremental backup depends on.",
            "If the context has a cluster ID, only that cluster's backups are pruned. If several"
                    + " clusters share the repository, --yes requires a cluster ID, either in the context or from"
                    + " --cluster-id.",
            "Exits with code 9 if the repository is in use, or 6 if it contains an archive without a valid catalog"
                    + " entry. Such an archive might depend on other backups, so nothing is deleted. To repair the"
                    + " catalog, run 'raftkvctl repo check --rebuild'."
        },
        footer = {
            "raftkvctl backup prune --repo main --keep-daily 7 --dry-run",
            "raftkvctl backup prune --repo main --keep-last 3 --keep-daily 7 --keep-weekly 5"
        })
final class BackupPruneCommand extends CtlCommand {
    @Mixin
    private RetentionOptions keep;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private ChangeOptions change;

    private record PruneDecision(String id, boolean kept, List<String> reasons) {}

    private record Pruned(String repository, boolean dryRun, List<PruneDecision> decisions, List<String> deleted) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        BackupRetentionPolicy policy = keep.policy();
        Repository opened = repository.open(invocation);
        Set<String> clusters = keep.clusters(invocation, opened, change.yes() && !change.dryRun());
        Optional<HistoryPoint> live = LiveHistory.find(invocation);
        try (RepositoryLock lock = lock(invocation, opened)) {
            BackupPruner prune = new BackupPruner(opened, lock, Clock.systemUTC());
            List<RetentionDecision> decisions = prune.decide(policy, clusters, live);
            if (BranchTree.read(opened).hasFork(clusters)) {
                invocation
                        .output()
                        .warnUnlessQuiet(command(
                                "the rules apply to each branch separately, because no branch is known to have replaced the others: raftkvctl backup branch list --repo %s",
                                opened.location()));
            }
            List<String> deleted = new ArrayList<>();
            if (change.dryRun()) {
                invocation.print(report(opened, decisions, deleted));
                invocation.info("DRY RUN: nothing changed");
                return ExitCode.OK;
            }
            if (decisions.stream().anyMatch(decision -> !decision.kept())
                    && !new ConfirmationPrompt(invocation, change).confirm(plan(opened, policy, decisions), null)) {
                return ExitCode.OK;
            }
            prune.execute(decisions, entry -> deleted.add(entry.id()));
            try {
                prune.updateMirror();
            } catch (IOException e) {
                invocation.warn("the copies of the catalog entries were not updated: " + ErrorMessages.of(e));
            }
            invocation.print(report(opened, decisions, deleted));
        }
        return ExitCode.OK;
    }

    private RepositoryLock lock(Invocation invocation, Repository opened) throws IOException {
        return change.dryRun()
                ? opened.lockShared("backup prune --dry-run", invocation.output()::warnUnlessQuiet)
                : opened.lockExclusive("backup prune", invocation.output()::warnUnlessQuiet);
    }

    private static Plan plan(Repository opened, BackupRetentionPolicy policy, List<RetentionDecision> decisions) {
        return new Plan(
                "Delete backups in " + opened.location() + " (keep " + policy.describe() + ")",
                decisions.stream()
                        .filter(decision -> !decision.kept())
                        .map(decision -> "delete " + decision.entry().id())
                        .toList(),
                List.of("backups kept: "
                        + decisions.stream().filter(RetentionDecision::kept).count()));
    }

    private CommandReport report(Repository opened, List<RetentionDecision> decisions, List<String> deleted) {
        Table table = Table.withHeadings("ID", "DECISION", "REASON");
        for (RetentionDecision decision : decisions) {
            CatalogEntry entry = decision.entry();
            table.row(
                    entry.id(),
                    decision.kept() ? Cell.of("keep", TextStyle.GOOD) : Cell.of("delete", TextStyle.WARNING),
                    String.join(", ", decision.reasons()));
        }
        List<PruneDecision> pruneDecisions = decisions.stream()
                .map(decision -> new PruneDecision(decision.entry().id(), decision.kept(), decision.reasons()))
                .toList();
        return CommandReport.of(
                        "BackupsPruned", new Pruned(opened.location(), change.dryRun(), pruneDecisions, deleted))
                .table(table)
                .names(deleted);
    }
}
