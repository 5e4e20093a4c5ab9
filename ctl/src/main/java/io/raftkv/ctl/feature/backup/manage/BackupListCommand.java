package io.raftkv.ctl.feature.backup.manage;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.RepositoryOption;
import io.raftkv.ctl.service.repository.Repository;
import io.raftkv.ctl.service.repository.catalog.Catalog;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import io.raftkv.ctl.service.repository.catalog.CorruptCatalogException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl backup list}, which lists a repository's backups. */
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
        Catalog catalog = opened.catalog();
        for (CorruptCatalogException damaged : catalog.damaged()) {
            invocation.warn(
                    damaged.getMessage() + command("; raftkvctl repo check --rebuild --repo %s", opened.location()));
        }
        List<CatalogEntry> newestFirst = new ArrayList<>(catalog.entries());
        Collections.reverse(newestFirst);
        Map<String, String> flaws = opened.problems();
        invocation.print(CatalogEntryFormatter.of(opened.location(), newestFirst, flaws, Instant.now()));
        flaws.forEach((id, reason) -> invocation.warn(id + " cannot be restored: " + reason));
        return catalog.damaged().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
