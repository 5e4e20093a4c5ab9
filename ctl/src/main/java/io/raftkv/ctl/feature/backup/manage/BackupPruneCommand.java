package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.cluster.HistoryPoint;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.feature.backup.options.RetentionOptions;
import io.raftkv.ctl.service.repository.BackupPruner;
import io.raftkv.ctl.service.repository.BackupRetentionPolicy;
import io.raftkv.ctl.service.repository.BranchTree;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.RepositoryLock;
import io.raftkv.ctl.service.repository.RetentionDecision;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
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
public final class BackupPruneCommand extends ChangeCommand {
    @Mixin
    private RetentionOptions keep;

    @Mixin
    private RepositoryOption repository;

    private record PruneDecision(String id, boolean kept, List<String> reasons) {}

    private record Pruned(String repository, boolean dryRun, List<PruneDecision> decisions, List<String> deleted) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        BackupRetentionPolicy policy = keep.policy();
        Repository opened = repository.open(invocation);
        Set<String> clusters =
                keep.clusters(invocation, opened, invocation.changeOptions().yes() && !isDryRun());
        Optional<HistoryPoint> live = LiveHistory.find(invocation);
        BackupPruner prune = new BackupPruner(opened, hold(lock(invocation, opened)), Clock.systemUTC());
        List<RetentionDecision> decisions = prune.decide(policy, clusters, live);
        if (BranchTree.read(opened).hasFork(clusters)) {
            invocation
                    .output()
                    .warnUnlessQuiet(command(
                            "the rules apply to each branch separately, because no branch is known to have replaced the others: raftkvctl backup branch list --repo %s",
                            opened.location()));
        }
        Plan plan = plan(opened, policy, decisions).unless(decisions.stream().allMatch(RetentionDecision::kept));
        return Change.of(
                        invocation,
                        plan,
                        Consent.YES,
                        () -> report(opened, decisions, prune(invocation, prune, decisions)))
                .preview(report(opened, decisions, List.of()));
    }

    /** Returns the IDs of the deleted backups. */
    private static List<String> prune(Invocation invocation, BackupPruner prune, List<RetentionDecision> decisions)
            throws IOException {
        List<String> deleted = new ArrayList<>();
        prune.execute(decisions, entry -> deleted.add(entry.id()));
        try {
            prune.updateMirror();
        } catch (IOException e) {
            invocation.warn("the copies of the catalog entries were not updated: " + ErrorMessages.of(e));
        }
        return deleted;
    }

    private RepositoryLock lock(Invocation invocation, Repository opened) throws IOException {
        return isDryRun()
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
        return CommandReport.of("BackupsPruned", new Pruned(opened.location(), isDryRun(), pruneDecisions, deleted))
                .table(table)
                .names(deleted);
    }
}
