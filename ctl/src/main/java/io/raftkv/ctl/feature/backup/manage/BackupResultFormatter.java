package io.raftkv.ctl.feature.backup.manage;

import io.raftkv.backup.ArchivedStateSummary;
import io.raftkv.backup.BackupManifest;
import io.raftkv.backup.VerifiedBackup;
import io.raftkv.ctl.base.output.Cell;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.HumanSize;
import io.raftkv.ctl.base.output.TextStyle;
import io.raftkv.ctl.service.backup.BackupResult;
import io.raftkv.ctl.service.repository.catalog.CatalogEntry;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Formats the reports for created and verified backups. */
public final class BackupResultFormatter {
    private BackupResultFormatter() {}

    private record Created(
            String file, String node, Contents contents, long archiveBytes, String sha256, boolean verified) {}

    /**
     * The structured summary of an archive.
     *
     * @param parent the parent backup, or {@code null} for a full backup
     * @param snapshotIndex the snapshot's index or, for an incremental backup, the parent's last index
     * @param lastIndex the last index that a restore reaches
     * @param keyCount the key count at {@code stateIndex}, to which {@code stateHash} also refers
     */
    private record Contents(
            String clusterId,
            long epoch,
            String parent,
            long snapshotIndex,
            long lastIndex,
            long term,
            String lastStamp,
            long keyCount,
            String stateHash,
            long stateIndex,
            long logEntries,
            long sizeBytes,
            String madeBy,
            List<String> warnings) {}

    /**
     * Builds the report for a backup written to a file.
     *
     * @param archive the archive's final path
     */
    public static CommandReport created(Path archive, BackupResult result, String node) {
        VerifiedBackup verified = result.verified();
        String file = archive.toString();
        Created created = new Created(
                file,
                node,
                contents(verified),
                result.created().sizeBytes(),
                result.created().sha256(),
                true);
        return CommandReport.of("BackupCreated", created)
                .line(
                        Cell.of("✓ ", TextStyle.GOOD),
                        file,
                        "  index " + verified.last().index(),
                        "  " + HumanSize.format(verified.sizeBytes()) + "→"
                                + HumanSize.format(result.created().sizeBytes()),
                        "  sha256 " + result.created().sha256())
                .line(Cell.of("✓ ", TextStyle.GOOD), "verified  ", describe(verified))
                .name(file);
    }

    private record Cataloged(String id, String file, String node, CatalogEntry entry) {}

    public static CommandReport cataloged(CatalogEntry entry, String node, String file) {
        return CommandReport.of("BackupCreated", new Cataloged(entry.id(), file, node, entry))
                .line(
                        Cell.of("✓ ", TextStyle.GOOD),
                        entry.id(),
                        "  index " + entry.last().index(),
                        "  " + HumanSize.format(entry.contentBytes()) + "→" + HumanSize.format(entry.sizeBytes()),
                        entry.keyId() == null ? "" : "  aes-gcm",
                        entry.parent() == null ? "  full" : "  based on " + entry.parent(),
                        "  sha256 " + entry.sha256())
                .line(Cell.of("✓ ", TextStyle.GOOD), "verified  ", describe(entry))
                .name(entry.id());
    }

    static String describe(CatalogEntry entry) {
        return describe(
                entry.keyCount(), entry.effectiveStateIndex(), entry.last().index(), entry.createdBy());
    }

    private static String describe(long keyCount, long stateIndex, long lastIndex, String createdBy) {
        long logEntries = lastIndex - stateIndex;
        return keyCount + " keys at index " + stateIndex
                + (logEntries == 0 ? "" : ", then " + logEntries + " log entries")
                + (BackupManifest.CREATED_OFFLINE.equals(createdBy) ? "; " + BackupManifest.UNCONFIRMED_TAIL : "");
    }

    static CommandReport verified(VerifiedBackup verified) {
        Contents contents = contents(verified);
        CommandReport report = CommandReport.of("BackupVerified", contents)
                .line(Cell.of("✓ ", TextStyle.GOOD), verified.archive(), "  archive is intact")
                .line("cluster     ", contents.clusterId(), "  epoch ", contents.epoch())
                .line("restores    ", describe(verified))
                .line("            up to index ", contents.lastIndex(), ", ", contents.lastStamp())
                .line("parent      ", verified.parent().orElse("none: this is a full backup"))
                .line("created by  ", contents.madeBy())
                .name(verified.archive().toString());
        contents.warnings().forEach(warning -> report.line(Cell.of("warning: ", TextStyle.WARNING), warning));
        return report;
    }

    private static String describe(VerifiedBackup verified) {
        ArchivedStateSummary state = verified.knownState();
        return describe(
                state.keyCount(),
                state.index(),
                verified.last().index(),
                contents(verified).madeBy());
    }

    private static Contents contents(VerifiedBackup verified) {
        return new Contents(
                verified.clusterId().toString(),
                verified.epoch(),
                verified.parent().orElse(null),
                verified.follows().index(),
                verified.last().index(),
                verified.last().term(),
                Instant.ofEpochMilli(verified.lastStampMillis()).toString(),
                verified.knownState().keyCount(),
                verified.knownState().stateHash(),
                verified.knownState().index(),
                verified.logEntries(),
                verified.sizeBytes(),
                verified.manifest().map(manifest -> manifest.createdBy()).orElse("plain tar"),
                verified.warnings());
    }
}
