package io.raftkv.ctl.feature.restore.keys;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefixResolver;
import io.raftkv.ctl.cli.RecentBackupOptions;
import io.raftkv.ctl.cli.WorkDirectoryOption;
import io.raftkv.ctl.feature.restore.point.RestorePointOptions;
import io.raftkv.ctl.feature.restore.point.RestoreSelection;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyDiffKind;
import io.raftkv.ctl.service.keys.KeyListPreview;
import io.raftkv.ctl.service.keys.KeyWriteResult;
import io.raftkv.ctl.service.repository.catalog.PointNotCoveredException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code raftkvctl restore keys}. */
@Command(
        name = "keys",
        description = {
            "Restore selected keys from a backup into the running cluster.",
            "The restore point is the time, log index or backup that you select. By default, only keys that were"
                    + " deleted after the restore point are restored. Use --overwrite to also revert modified keys,"
                    + " and --delete-new to delete keys created after that point. Keys outside the selection are not"
                    + " affected. Use --dry-run to list the changes. To revert one period and keep later writes, use"
                    + " 'raftkvctl kv undo'.",
            "A key with a TTL is restored with the TTL that remained at the restore point. Keys that are"
                    + " attached to a session, either now or in the backup, are skipped, so session locks keep"
                    + " their holders.",
            "Flags are restored too, which requires the Consul API to be enabled. A key that a Consul session releases"
                    + " when it ends is skipped only if it is held now; otherwise, it is restored without a holder.",
            "The backup is restored into a temporary agent on this machine. This requires raftkv-agent"
                    + " and enough disk space for the whole backup. If the restore point is later than the last"
                    + " backup, the newer log entries are backed up first.",
            "If the command is interrupted, run it again; keys that were already restored are skipped."
                    + " A relative time would now select a later restore point, so pass the log index that the"
                    + " first run printed to --to-index.",
            "Exits with code 3 if a key was skipped because it was modified concurrently."
                    + " A KEY or PREFIX that matches nothing in the backup or the cluster also gives code 3. If there"
                    + " is nothing else to restore, it gives code 4. Exits with code 20 if no backup covers the requested"
                    + " time."
        },
        footer = {
            "raftkvctl restore keys --prefix orders/ --to-time '20m ago' --dry-run",
            "raftkvctl restore keys config/app --backup b-20261217T020001Z --overwrite"
        })
public final class RestoreKeysCommand extends ChangeCommand {
    private static final int LISTED_KEYS_MAX = 20;

    @Parameters(arity = "0..*", paramLabel = "KEY", description = "Keys to restore.")
    private List<String> keys = List.of();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Restore the keys that begin with PREFIX. Can be repeated.")
    private List<String> prefixes = List.of();

    @Mixin
    private RestorePointOptions point;

    @Option(
            names = "--backup",
            paramLabel = "ID|FILE",
            completionCandidates = BackupIdCompletions.class,
            description = "Backup to restore from (default: the repository's backup that covers the restore"
                    + " point). For a chain of files, specify the full backup first, then its"
                    + " incremental backups.")
    private List<String> backups = List.of();

    @Option(
            names = "--overwrite",
            description = "Also restore keys whose values or flags have changed since the restore point.")
    private boolean overwrite;

    @Option(names = "--delete-new", description = "Also delete keys that did not exist at the restore point.")
    private boolean deleteNew;

    @Mixin
    private WorkDirectoryOption workDirectory;

    /**
     * The command's structured output.
     *
     * @param leftAlone keys skipped because of a concurrent change
     * @param ofSessions keys skipped because they are attached to a session in the backup or the cluster
     * @param absent requested names that match no key
     */
    private record KeysRestored(
            String cluster,
            long index,
            String time,
            long written,
            KeyListPreview deleted,
            KeyListPreview changed,
            KeyListPreview created,
            KeyListPreview leftAlone,
            KeyListPreview ofSessions,
            List<AbsentKey> absent) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        if (prefixes.isEmpty() && keys.isEmpty()) {
            throw CtlException.usage(
                    "no keys were given",
                    "specify KEYs or --prefix PREFIX; for the whole cluster: raftkvctl restore run");
        }
        prefixes.forEach(prefix -> KeyPrefixResolver.warnIfPattern(invocation, prefix));
        keys.forEach(key -> KeyPrefixResolver.warnIfPrefix(invocation, key));
        point.withBackups(backups);
        Path directory = workDirectory.choose(invocation);
        Optional<String> liveClusterId = liveClusterId(invocation);

        PointInTimeView restored =
                hold(PointInTimeView.open(invocation, selection(invocation, liveClusterId), directory));
        KeyRestoreDiff changes = KeyRestoreDiff.compare(
                restored.keys(),
                new AgentKeyState(invocation.client()),
                prefixes,
                keys,
                restored.createFile("changes"));
        changes.writes().requireStorableFlags(invocation.client(), this::isSelected);
        Plan plan = plan(invocation.context().name(), liveClusterId, restored.point(), changes);
        if (changes.writes().count(this::isSelected) == 0) {
            return Change.readOnly(invocation, () -> {
                invocation.print(report(invocation, restored.point(), changes, KeyWriteResult.NONE));
                return changes.absent().isEmpty() ? ExitCode.OK : ExitCode.NOT_FOUND;
            });
        }
        return Change.printing(invocation, plan, Consent.IRREVERSIBLE, () -> {
            KeyWriteResult result = changes.writes()
                    .write(invocation.client(), this::isSelected, written -> restored.requireUninterrupted());
            invocation.print(report(invocation, restored.point(), changes, result));
            return result.leftAlone().count() == 0 && changes.absent().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        });
    }

    /** Fails if no agent responds within the command's timeout, before any backup is selected or unpacked. */
    private static Optional<String> liveClusterId(Invocation invocation) {
        return Optional.ofNullable(invocation.clusterProbe().collect().clusterId())
                .or(() -> Optional.ofNullable(invocation.client().version().clusterId()));
    }

    private boolean isSelected(KeyDiffKind kind) {
        return switch (kind) {
            case DELETED -> true;
            case CHANGED -> overwrite;
            case CREATED -> deleteNew;
        };
    }

    /** Selects the backups. If the target is after the last backup, first backs up the nodes' newer log entries. */
    private RestoreSelection selection(Invocation invocation, Optional<String> liveClusterId) throws IOException {
        try {
            return RestoreSelection.of(invocation, point, liveClusterId);
        } catch (PointNotCoveredException notCovered) {
            if (!notCovered.isAfterLastBackup() || liveClusterId.isEmpty() || isInFuture()) {
                throw notCovered;
            }
            invocation.info("No backup covers that point yet; backing up the newer log entries first");
            RecentBackupOptions.createIncremental(invocation, point.repository().location(invocation));
            return selectionAfterBackup(invocation, liveClusterId);
        }
    }

    private boolean isInFuture() {
        return point.target()
                .filter(target -> target instanceof RestoreTarget.AtTime time
                        && time.wanted().isAfter(Instant.now()))
                .isPresent();
    }

    /**
     * Selects the backups again. If the new backup has no later time either, nothing was written after the target
     * time, so its latest state is the requested state.
     */
    private RestoreSelection selectionAfterBackup(Invocation invocation, Optional<String> liveClusterId)
            throws IOException {
        try {
            return RestoreSelection.of(invocation, point, liveClusterId);
        } catch (PointNotCoveredException e) {
            if (!e.isAfterLastBackup() || point.target().orElseThrow() instanceof RestoreTarget.AtIndex) {
                throw e;
            }
            return RestoreSelection.of(invocation, point.latest(), liveClusterId);
        }
    }

    private Plan plan(String cluster, Optional<String> liveClusterId, RestorePoint restored, KeyRestoreDiff changes) {
        List<String> steps = new ArrayList<>();
        for (KeyDiffKind kind : KeyDiffKind.values()) {
            KeyListPreview preview = changes.writes().changed(kind);
            if (isSelected(kind) && preview.count() > 0) {
                steps.add((kind == KeyDiffKind.CREATED ? "delete " : "restore ") + describe(kind, preview));
            }
        }
        List<String> remarks = skippedLines(changes);
        remarks.addAll(absent(changes));
        if (changes.writes().anyKeyWithTtl(this::isSelected).isPresent()) {
            remarks.add("keys with a TTL are restored with the TTL that remained at that point");
        }
        String origin = restored.clusterId().toString();
        if (liveClusterId.isEmpty()) {
            remarks.add("UNKNOWN: whether the backup is from this cluster, because no node reported its cluster ID");
        } else if (!liveClusterId.get().equals(origin)) {
            remarks.add("the backup is from ANOTHER CLUSTER, " + origin);
        }
        return new Plan("Restore keys in " + cluster + " as they were at " + describe(restored), steps, remarks);
    }

    private List<String> skippedLines(KeyRestoreDiff changes) {
        List<String> lines = new ArrayList<>();
        for (KeyDiffKind kind : KeyDiffKind.values()) {
            KeyListPreview preview = changes.writes().changed(kind);
            if (!isSelected(kind) && preview.count() > 0) {
                String option = kind == KeyDiffKind.CREATED ? "--delete-new" : "--overwrite";
                lines.add("skipped without " + option + ": " + describe(kind, preview));
            }
        }
        KeyListPreview sessionKeys = changes.writes().sessionKeys();
        if (sessionKeys.count() > 0) {
            lines.add(sessionKeys.count()
                    + (sessionKeys.count() == 1 ? " session key is" : " session keys are")
                    + " skipped: " + sessionKeys.names());
        }
        return lines;
    }

    private static List<String> absent(KeyRestoreDiff changes) {
        List<AbsentKey> absent = changes.absent();
        List<String> lines = new ArrayList<>(absent.stream()
                .limit(LISTED_KEYS_MAX)
                .map(each -> "key not found in the backup or the cluster: " + each.describe())
                .toList());
        if (absent.size() > LISTED_KEYS_MAX) {
            lines.add("and " + (absent.size() - LISTED_KEYS_MAX) + " more keys not found");
        }
        return lines;
    }

    /** Formats a group of keys, such as {@code 2 deleted keys: app/a, app/b}. */
    private static String describe(KeyDiffKind kind, KeyListPreview preview) {
        String adjective = kind == KeyDiffKind.CREATED ? "new" : kind.name().toLowerCase(Locale.ROOT);
        return preview.describe(adjective);
    }

    private static String describe(RestorePoint restored) {
        return "index " + restored.last().index() + ", " + Instant.ofEpochMilli(restored.stampMillis());
    }

    private CommandReport report(
            Invocation invocation, RestorePoint restored, KeyRestoreDiff changes, KeyWriteResult result) {
        String cluster = invocation.context().name();
        CommandReport report = CommandReport.of(
                "KeysRestored",
                new KeysRestored(
                        cluster,
                        restored.last().index(),
                        Instant.ofEpochMilli(restored.stampMillis()).toString(),
                        result.count(),
                        changes.writes().changed(KeyDiffKind.DELETED),
                        changes.writes().changed(KeyDiffKind.CHANGED),
                        changes.writes().changed(KeyDiffKind.CREATED),
                        result.leftAlone(),
                        changes.writes().sessionKeys(),
                        changes.absent()));
        String moment = "as they were at " + describe(restored);
        if (result.count() == 0) {
            report.line("nothing was written: "
                    + (changes.absent().isEmpty()
                            ? cluster + " already has all restorable keys, " + moment
                            : "check the key names"));
        } else {
            report.line(result.count() + (result.count() == 1 ? " key restored, " : " keys restored, ") + moment);
        }
        skippedLines(changes).forEach(line -> report.line("  " + line));
        absent(changes).forEach(line -> report.line("  " + line));
        if (result.leftAlone().count() > 0) {
            report.line("  skipped because of a concurrent change: "
                    + result.leftAlone().names());
        }
        return report;
    }
}
