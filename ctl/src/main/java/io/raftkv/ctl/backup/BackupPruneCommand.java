package io.raftkv.ctl.backup;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.context.ContextFile.NamedRepository;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Palette.Style;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.Report.Cell;
import io.raftkv.ctl.output.Report.Table;
import io.raftkv.ctl.repository.CatalogueEntry;
import io.raftkv.ctl.repository.Prune;
import io.raftkv.ctl.repository.Prune.KeepDecisions.Decision;
import io.raftkv.ctl.repository.Prune.KeepPolicy;
import io.raftkv.ctl.repository.Repository;
import io.raftkv.ctl.repository.RepositoryLock;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkvctl backup prune}. */
@Command(
        name = "prune",
        description = {
            "Delete old backups according to a retention policy.",
            "With --dry-run, show which backups would be kept or deleted, and why.",
            "Each cluster's newest verified backup is always kept, as is every backup that a retained"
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
    private KeepOptions keep;

    @Mixin
    private RepositoryOption repository;

    @Mixin
    private ChangeOptions change;

    private record Fate(String id, boolean kept, List<String> reasons) {}

    private record Pruned(String repository, boolean dryRun, List<Fate> decisions, List<String> deleted) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        KeepPolicy policy = keep.policy();
        Repository opened = repository.open(invocation);
        Set<String> clusters = keep.clusters(invocation, opened, change.yes() && !change.dryRun());
        try (RepositoryLock lock = lock(invocation, opened)) {
            Prune prune = new Prune(opened, lock, Clock.systemUTC());
            List<Decision> decisions = prune.decide(policy, clusters);
            List<String> deleted = new ArrayList<>();
            if (change.dryRun()) {
                invocation.print(report(opened, decisions, deleted));
                invocation.say("DRY RUN: nothing changed");
                return ExitCode.OK;
            }
            if (decisions.stream().anyMatch(decision -> !decision.kept())
                    && !new Confirmation(invocation, change).permits(plan(opened, policy, decisions), null)) {
                return ExitCode.OK;
            }
            prune.carryOut(decisions, entry -> deleted.add(entry.id()));
            invocation.print(report(opened, decisions, deleted));
        }
        return ExitCode.OK;
    }

    private RepositoryLock lock(Invocation invocation, Repository opened) throws IOException {
        return change.dryRun()
                ? opened.lockShared("backup prune --dry-run", invocation.output()::remark)
                : opened.lockAlone("backup prune", invocation.output()::remark);
    }

    private static Plan plan(Repository opened, KeepPolicy policy, List<Decision> decisions) {
        return new Plan(
                "Delete backups in " + opened.location() + " (keep " + policy.words() + ")",
                decisions.stream()
                        .filter(decision -> !decision.kept())
                        .map(decision -> "delete " + decision.entry().id())
                        .toList(),
                List.of("backups kept: "
                        + decisions.stream().filter(Decision::kept).count()));
    }

    private Report report(Repository opened, List<Decision> decisions, List<String> deleted) {
        Table table = Table.withHeadings("ID", "DECISION", "REASON");
        for (Decision decision : decisions) {
            CatalogueEntry entry = decision.entry();
            table.row(
                    entry.id(),
                    decision.kept() ? Cell.of("keep", Style.GOOD) : Cell.of("delete", Style.WARNING),
                    String.join(", ", decision.reasons()));
        }
        List<Fate> fates = decisions.stream()
                .map(decision -> new Fate(decision.entry().id(), decision.kept(), decision.reasons()))
                .toList();
        return Report.of("BackupsPruned", new Pruned(opened.location(), change.dryRun(), fates, deleted))
                .table(table)
                .names(deleted);
    }

    /** How many backups to keep, and whose. */
    static final class KeepOptions {
        @Option(names = "--keep-last", paramLabel = "N", description = "Keep the newest N backups.")
        private int last;

        @Option(
                names = "--keep-hourly",
                paramLabel = "N",
                description = "Keep one backup per hour, for the last N hours that have backups.")
        private int hourly;

        @Option(
                names = "--keep-daily",
                paramLabel = "N",
                description = "Keep one backup per day, for the last N days that have backups.")
        private int daily;

        @Option(
                names = "--keep-weekly",
                paramLabel = "N",
                description = "Keep one backup per week, for the last N weeks that have backups.")
        private int weekly;

        @Option(
                names = "--keep-monthly",
                paramLabel = "N",
                description = "Keep one backup per month, for the last N months that have backups.")
        private int monthly;

        @Option(
                names = "--cluster-id",
                paramLabel = "UUID",
                split = ",",
                description = "Prune only the backups of these clusters (default: the cluster in the context,"
                        + " or all clusters if the context has no cluster ID).")
        private List<UUID> clusterIds = List.of();

        boolean isGiven() {
            return last != 0 || hourly != 0 || daily != 0 || weekly != 0 || monthly != 0;
        }

        KeepPolicy policy() {
            try {
                return new KeepPolicy(last, hourly, daily, weekly, monthly);
            } catch (IllegalArgumentException e) {
                throw new CtlException(
                        ExitCode.USAGE, e.getMessage(), "e.g. --keep-last 3 --keep-daily 7 --keep-weekly 5", e);
            }
        }

        /**
         * The clusters whose backups may go; empty for all of them.
         *
         * @param unasked whether the plan is carried out without being confirmed
         * @throws CtlException if several clusters share the repository then, and nothing says which of them these
         *     rules are for
         */
        Set<String> clusters(Invocation invocation, Repository repository, boolean unasked) throws IOException {
            Set<String> named = new TreeSet<>();
            clusterIds.forEach(id -> named.add(id.toString()));
            if (named.isEmpty()) {
                invocation.pinnedCluster().ifPresent(named::add);
            }
            Set<String> there = new TreeSet<>();
            repository.catalogue().entries().forEach(entry -> there.add(entry.clusterId()));
            if (unasked && named.isEmpty() && there.size() > 1) {
                throw new CtlException(
                        ExitCode.REFUSED,
                        repository.location() + " has backups of " + there.size() + " clusters, "
                                + String.join(", ", there)
                                + ", and no cluster was selected for pruning; nothing was deleted",
                        "--cluster-id UUID, or save the ID in the context: raftkvctl context add NAME"
                                + " --cluster-id UUID");
            }
            return named;
        }

        /**
         * The same pruning for a schedule.
         *
         * @throws CtlException if it would be refused each time
         */
        List<String> command(Invocation invocation, String program, List<String> cluster, NamedRepository repository)
                throws IOException {
            policy();
            clusters(invocation, RepositoryOption.open(invocation, repository), true);
            List<String> words = new ArrayList<>(List.of(program, "backup", "prune"));
            words.addAll(cluster);
            words.addAll(List.of(
                    "--repo",
                    RepositoryOption.lasting(invocation, repository.address()).text()));
            words.addAll(arguments());
            words.addAll(List.of("--yes", "--quiet", "--no-input"));
            return words;
        }

        /** As they would be given again. */
        List<String> arguments() {
            List<String> arguments = new ArrayList<>();
            add(arguments, "--keep-last", last);
            add(arguments, "--keep-hourly", hourly);
            add(arguments, "--keep-daily", daily);
            add(arguments, "--keep-weekly", weekly);
            add(arguments, "--keep-monthly", monthly);
            if (!clusterIds.isEmpty()) {
                arguments.addAll(List.of(
                        "--cluster-id", clusterIds.stream().map(UUID::toString).collect(Collectors.joining(","))));
            }
            return arguments;
        }

        private static void add(List<String> arguments, String name, int count) {
            if (count != 0) {
                arguments.add(name);
                arguments.add(String.valueOf(count));
            }
        }
    }
}
