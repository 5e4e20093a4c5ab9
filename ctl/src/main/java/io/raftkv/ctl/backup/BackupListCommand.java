package io.raftkv.ctl.backup;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.context.ContextFile.NamedRepository;
import io.raftkv.ctl.context.ContextStore;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.HumanDuration;
import io.raftkv.ctl.output.HumanSize;
import io.raftkv.ctl.output.Palette.Style;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.output.Report.Cell;
import io.raftkv.ctl.output.Report.Table;
import io.raftkv.ctl.output.Report.Table.Column;
import io.raftkv.ctl.repository.BackupChain;
import io.raftkv.ctl.repository.BackupChains;
import io.raftkv.ctl.repository.BackupChains.ReachablePoint;
import io.raftkv.ctl.repository.CatalogueEntry;
import io.raftkv.ctl.repository.CatalogueEntry.CatalogueDamagedException;
import io.raftkv.ctl.repository.CatalogueEntry.Outcome;
import io.raftkv.ctl.repository.DirectoryStorage;
import io.raftkv.ctl.repository.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code raftkvctl backup list}. */
@Command(
        name = "list",
        description = "List a repository's backups, newest first. No running cluster is required.",
        footer = {"raftkvctl backup list", "raftkvctl backup list --repo /mnt/backup/raftkv -o json"})
public final class BackupListCommand extends CtlCommand {
    @Mixin
    private RepositoryOption repository;

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Repository opened = repository.open(invocation);
        Repository.Catalogue catalogue = opened.catalogue();
        for (CatalogueDamagedException damaged : catalogue.damaged()) {
            invocation.warn(damaged.getMessage() + "; raftkvctl repo check --rebuild");
        }
        List<CatalogueEntry> newestFirst = new ArrayList<>(catalogue.entries());
        Collections.reverse(newestFirst);
        Map<String, String> flaws = opened.flaws();
        invocation.print(BackupListReport.of(opened.location(), newestFirst, flaws, Instant.now()));
        flaws.forEach((id, why) -> invocation.warn(id + " cannot be restored: " + why));
        return ExitCode.OK;
    }

    /** How backups of a repository are shown. */
    static final class BackupListReport {
        private static final long CLOCKS_DIFFER_MILLIS = BackupStatusCommand.CLOCKS_DIFFER_SECONDS * 1000;

        private BackupListReport() {}

        /** @param broken why a backup cannot be restored, by its id */
        private record Backups(String repository, List<CatalogueEntry> backups, Map<String, String> broken) {}

        /** Newest first: that is the one people look for. */
        static Report of(String repository, List<CatalogueEntry> newestFirst, Map<String, String> flaws, Instant now) {
            BackupChains chains = BackupChains.of(newestFirst);
            Table table = Table.of(
                    Column.left("ID"),
                    Column.left("KIND"),
                    Column.right("AGE"),
                    Column.right("INDEX"),
                    Column.right("KEYS"),
                    Column.right("SIZE"),
                    Column.left("VERIFIED"),
                    Column.left("DRILL"),
                    Column.left("CONTINUES").wide(),
                    Column.left("KEY").wide(),
                    Column.left("CLUSTER").wide(),
                    Column.left("CREATED BY").wide());
            for (CatalogueEntry entry : newestFirst) {
                table.row(
                        entry.id(),
                        kind(entry, chains, flaws.containsKey(entry.id())),
                        // Without a right clock, nobody knows how old it is.
                        entry.createdMillis() - now.toEpochMilli() > CLOCKS_DIFFER_MILLIS
                                ? Cell.of("future", Style.BAD)
                                : Cell.of(age(entry.createdMillis(), now), Style.PLAIN),
                        entry.last().index(),
                        entry.keyCount(),
                        HumanSize.of(entry.sizeBytes()),
                        flaws.containsKey(entry.id()) && entry.isVerified()
                                ? Cell.of("-")
                                : outcome(entry.verification(), now),
                        outcome(entry.drill(), now),
                        entry.parent(),
                        entry.keyId(),
                        entry.clusterId(),
                        entry.createdBy());
            }
            return Report.of("Backups", new Backups(repository, newestFirst, flaws))
                    .table(table, repository + " has no backups yet")
                    .names(newestFirst.stream().map(CatalogueEntry::id).toList());
        }

        /** Whether it is a full backup, or its number in the chain after one. */
        private static Cell kind(CatalogueEntry entry, BackupChains chains, boolean broken) {
            String kind = entry.parent() == null ? "full" : "incr";
            if (broken) {
                return Cell.of(kind + " BROKEN", Style.BAD);
            }
            return Cell.of(
                    entry.parent() == null
                            ? kind
                            : kind + " "
                                    + (chains.chain(entry.id())
                                                    .orElseThrow()
                                                    .archives()
                                                    .size()
                                            - 1));
        }

        static String age(long millis, Instant now) {
            return HumanDuration.of(
                    Duration.between(Instant.ofEpochMilli(millis), now).abs());
        }

        private static Cell outcome(Outcome outcome, Instant now) {
            if (outcome == null) {
                return Cell.of("never", Style.WARNING);
            }
            return outcome.good()
                    ? Cell.of(age(outcome.atMillis(), now) + " ago", Style.GOOD)
                    : Cell.of("FAILED", Style.BAD);
        }

        static Report of(CatalogueEntry entry, Report report) {
            report.line("backup      ", entry.id(), "  ", entry.archive())
                    .line("cluster     ", entry.clusterId(), "  epoch ", entry.epoch())
                    .line("restores    ", BackupReport.words(entry))
                    .line("            ", Instant.ofEpochMilli(entry.lastStampMillis()))
                    .line("size        ", HumanSize.of(entry.contentBytes()), "→", HumanSize.of(entry.sizeBytes()))
                    .line("sha256      ", entry.sha256())
                    .line("key         ", entry.keyId() == null ? "not encrypted" : entry.keyId())
                    .line("parent      ", entry.parent() == null ? "none: this is a full backup" : entry.parent())
                    .line("created by  ", entry.createdBy(), ", ", Instant.ofEpochMilli(entry.createdMillis()))
                    .line("verified    ", words(entry.verification()))
                    .line("drill       ", words(entry.drill()));
            if (entry.isBeingDeleted()) {
                report.line(Cell.of("this backup is being deleted and can no longer be restored", Style.WARNING));
            }
            return report;
        }

        private static Cell words(Outcome outcome) {
            if (outcome == null) {
                return Cell.of("never", Style.WARNING);
            }
            String when = Instant.ofEpochMilli(outcome.atMillis()) + ", "
                    + switch (outcome.proof()) {
                        case BYTES -> "checksum matches the catalog";
                        case CONTENTS -> "unpacked and compared";
                        case RESTORED -> "restored into an agent";
                        case UNREAD -> "disk read error";
                    };
            return outcome.good()
                    ? Cell.of(when, Style.GOOD)
                    : Cell.of("FAILED " + when + ": " + outcome.problem(), Style.BAD);
        }
    }

    /** {@code raftkvctl backup show}. */
    @Command(
            name = "show",
            description = {
                "Show a backup's catalog entry and its backup chain.",
                "The chain consists of all backups that are required to restore this one. To restore any point"
                        + " within the chain, use 'raftkvctl restore run ID' with --to-time or --to-index."
            },
            footer = {"raftkvctl backup show --repo main", "raftkvctl backup show b-20261217T020001Z --repo main"})
    static final class BackupShowCommand extends CtlCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "ID",
                completionCandidates = BackupIds.class,
                defaultValue = Repository.LATEST,
                description = "Backup ID (default: 'latest').")
        private String id;

        @Mixin
        private RepositoryOption repository;

        /**
         * @param chain ids of what a restore reads, oldest first; none when it cannot be restored
         * @param flaw why it cannot; {@code null} when it can
         */
        private record Shown(
                @JsonUnwrapped CatalogueEntry entry,
                List<String> chain,
                ReachablePoint from,
                ReachablePoint to,
                String flaw) {}

        @Override
        protected ExitCode run(Invocation invocation) throws IOException {
            Repository opened = repository.open(invocation);
            CatalogueEntry entry = opened.require(id);
            BackupChains chains = BackupChains.of(opened.present());
            Optional<BackupChain> chain = chains.chain(entry.id());
            String flaw =
                    chain.isPresent() ? null : chains.flaw(entry.id()).orElse("its archive is missing or was changed");
            List<String> ids = chain.map(BackupChain::archives).orElse(List.of()).stream()
                    .map(CatalogueEntry::id)
                    .toList();
            Shown shown = new Shown(
                    entry,
                    ids,
                    chain.map(BackupChain::firstPoint).orElse(null),
                    chain.map(BackupChain::lastPoint).orElse(null),
                    flaw);
            Report report =
                    BackupListReport.of(entry, Report.of("Backup", shown)).name(entry.id());
            chain.ifPresentOrElse(
                    whole -> report.line("chain       ", words(whole))
                            .line("            from ", whole.firstPoint().words())
                            .line("            to   ", whole.lastPoint().words()),
                    () -> report.line("chain       ", Cell.of("BROKEN: " + flaw, Style.BAD)));
            invocation.print(report);
            return ExitCode.OK;
        }

        private static String words(BackupChain chain) {
            int count = chain.archives().size();
            return count
                    + (count == 1 ? " archive, " : " archives, ")
                    + HumanSize.of(chain.sizeBytes())
                    + (chain.firstPoint().index() == chain.lastPoint().index()
                            ? ""
                            : ": any point in between can be restored");
        }
    }

    /** Ids of the backups in all repositories that have a name, for completion. */
    public static final class BackupIds implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            List<String> ids = new ArrayList<>(List.of(Repository.LATEST));
            try {
                for (NamedRepository location :
                        ContextStore.open(Optional.empty(), System.getenv()).repositories()) {
                    Optional<Path> directory = location.address().directory();
                    if (directory.isPresent()) { // a TAB key does not wait for a network
                        Repository local = Repository.open(DirectoryStorage.of(directory.get()));
                        local.catalogue().entries().forEach(entry -> ids.add(entry.id()));
                    }
                }
            } catch (IOException | CtlException e) {
                return ids.iterator(); // a TAB key is no place to complain about a disk that is not mounted
            }
            return ids.iterator();
        }
    }
}
