package io.raftkv.ctl.feature.backup.manage;

import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.Column;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.Table;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.service.repository.catalog.BackupChainResolver;
import io.raftkv.ctl.service.repository.catalog.BackupCheckResult;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Formats a repository's catalog entries for {@code backup list} and {@code backup show}. */
final class CatalogEntryFormatter {
    /** The tolerated clock skew between machines. */
    static final long MAX_CLOCK_SKEW_SECONDS = 60;

    private static final long MAX_CLOCK_SKEW_MILLIS = MAX_CLOCK_SKEW_SECONDS * 1000;

    private CatalogEntryFormatter() {}

    /**
     * The structured backup list.
     *
     * @param broken the reason why each broken backup cannot be restored, by backup ID
     */
    private record Backups(String repository, List<CatalogEntry> backups, Map<String, String> broken) {}

    /** Builds the list, newest first, because users usually want the newest backup. */
    static CommandReport of(String repository, List<CatalogEntry> newestFirst, Map<String, String> flaws, Instant now) {
        BackupChainResolver chains = BackupChainResolver.of(newestFirst);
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
        for (CatalogEntry entry : newestFirst) {
            table.row(
                    entry.id(),
                    kind(entry, chains, flaws.containsKey(entry.id())),
                    // A clock is wrong, so the age is unknown.
                    entry.createdMillis() - now.toEpochMilli() > MAX_CLOCK_SKEW_MILLIS
                            ? Cell.of("future", TextStyle.BAD)
                            : Cell.of(age(entry.createdMillis(), now), TextStyle.PLAIN),
                    entry.last().index(),
                    entry.keyCount(),
                    HumanSize.format(entry.sizeBytes()),
                    flaws.containsKey(entry.id()) && entry.isVerified()
                            ? Cell.of("-")
                            : outcome(entry.verification(), now),
                    outcome(entry.drill(), now),
                    entry.parent(),
                    entry.keyId(),
                    entry.clusterId(),
                    entry.createdBy());
        }
        return CommandReport.of("Backups", new Backups(repository, newestFirst, flaws))
                .table(table, repository + " has no backups yet")
                .names(newestFirst.stream().map(CatalogEntry::id).toList());
    }

    /** Returns the backup's kind and, for an incremental backup, its position in the chain. */
    private static Cell kind(CatalogEntry entry, BackupChainResolver chains, boolean broken) {
        String kind = entry.undoesRestore() ? "final" : entry.parent() == null ? "full" : "incr";
        if (broken) {
            return Cell.of(kind + " BROKEN", TextStyle.BAD);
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
        return HumanDuration.format(
                Duration.between(Instant.ofEpochMilli(millis), now).abs());
    }

    private static Cell outcome(BackupCheckResult backupCheckResult, Instant now) {
        if (backupCheckResult == null) {
            return Cell.of("never", TextStyle.WARNING);
        }
        return backupCheckResult.good()
                ? Cell.of(age(backupCheckResult.atMillis(), now) + " ago", TextStyle.GOOD)
                : Cell.of("FAILED", TextStyle.BAD);
    }

    static CommandReport of(CatalogEntry entry, CommandReport report) {
        report.line("backup      ", entry.id(), "  ", entry.archive())
                .line("cluster     ", entry.clusterId(), "  epoch ", entry.epoch())
                .line("restores    ", BackupResultFormatter.describe(entry))
                .line("            ", Instant.ofEpochMilli(entry.lastStampMillis()))
                .line("size        ", HumanSize.format(entry.contentBytes()), "→", HumanSize.format(entry.sizeBytes()))
                .line("sha256      ", entry.sha256())
                .line("key         ", entry.keyId() == null ? "not encrypted" : entry.keyId())
                .line("parent      ", entry.parent() == null ? "none: this is a full backup" : entry.parent())
                .line("created by  ", entry.createdBy(), ", ", Instant.ofEpochMilli(entry.createdMillis()))
                .line("verified    ", describe(entry.verification()))
                .line("drill       ", describe(entry.drill()));
        entry.keptUntil()
                .ifPresent(until ->
                        report.line("final       ", "undoes restore " + entry.finalBefore() + "; kept until " + until));
        if (entry.isBeingDeleted()) {
            report.line(Cell.of("this backup is being deleted and can no longer be restored", TextStyle.WARNING));
        }
        return report;
    }

    private static Cell describe(BackupCheckResult backupCheckResult) {
        if (backupCheckResult == null) {
            return Cell.of("never", TextStyle.WARNING);
        }
        String when = Instant.ofEpochMilli(backupCheckResult.atMillis()) + ", "
                + switch (backupCheckResult.proof()) {
                    case BYTES -> "checksum matches the catalog";
                    case CONTENTS -> "unpacked and compared";
                    case RESTORED -> "restored into an agent";
                    case UNREAD -> "disk read error";
                };
        return backupCheckResult.good()
                ? Cell.of(when, TextStyle.GOOD)
                : Cell.of("FAILED " + when + ": " + backupCheckResult.problem(), TextStyle.BAD);
    }
}
