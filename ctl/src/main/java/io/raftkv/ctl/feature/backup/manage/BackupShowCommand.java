package io.raftkv.ctl.feature.backup.manage;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.LiveHistory;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.BackupChain;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.RecoveryPoint;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl backup show}, which shows a backup's catalog entry and chain. */
@Command(
        name = "show",
        description = {
            "Show a backup's catalog entry and its backup chain.",
            "The chain consists of all backups that are required to restore this one. To restore any point"
                    + " within the chain, use 'raftkvctl restore run ID' with --to-time or --to-index."
        },
        footer = {"raftkvctl backup show --repo main", "raftkvctl backup show b-20261217T020001Z --repo main"})
public final class BackupShowCommand extends CtlCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "ID",
            completionCandidates = BackupIdCompletions.class,
            defaultValue = Repository.LATEST,
            description = "Backup ID (default: 'latest').")
    private String id;

    @Mixin
    private RepositoryOption repository;

    /**
     * The structured output for one backup.
     *
     * @param chain the IDs of the backups that a restore reads, oldest first; empty if the backup is not restorable
     * @param flaw why the backup cannot be restored, or {@code null} if it can
     */
    private record BackupDetails(
            @JsonUnwrapped CatalogEntry entry, List<String> chain, RecoveryPoint from, RecoveryPoint to, String flaw) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        Repository opened = repository.open(invocation);
        CatalogEntry entry = LiveHistory.requireBackup(invocation, opened, id);
        BackupChainResolver chains = BackupChainResolver.of(opened.availableEntries());
        Optional<BackupChain> chain = chains.chain(entry.id());
        String flaw =
                chain.isPresent() ? null : chains.problem(entry.id()).orElse("its archive is missing or was changed");
        List<String> ids = chain.map(BackupChain::archives).orElse(List.of()).stream()
                .map(CatalogEntry::id)
                .toList();
        BackupDetails backupDetails = new BackupDetails(
                entry,
                ids,
                chain.map(BackupChain::firstPoint).orElse(null),
                chain.map(BackupChain::lastPoint).orElse(null),
                flaw);
        CommandReport report = CatalogEntryFormatter.of(entry, CommandReport.of("Backup", backupDetails))
                .name(entry.id());
        chain.ifPresentOrElse(
                whole -> report.line("chain       ", describe(whole))
                        .line("            from ", whole.firstPoint().describe())
                        .line("            to   ", whole.lastPoint().describe()),
                () -> report.line("chain       ", Cell.of("BROKEN: " + flaw, TextStyle.BAD)));
        invocation.print(report);
        return ExitCode.OK;
    }

    private static String describe(BackupChain chain) {
        int count = chain.archives().size();
        return count
                + (count == 1 ? " archive, " : " archives, ")
                + HumanSize.format(chain.sizeBytes())
                + (chain.firstPoint().index() == chain.lastPoint().index()
                        ? ""
                        : ": any point in between can be restored");
    }
}
