package io.raftkv.ctl.feature.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.BackupIdCompletions;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefix;
import io.raftkv.ctl.cli.RecentBackupOptions;
import io.raftkv.ctl.cli.WorkDirectoryOption;
import io.raftkv.ctl.service.keys.TtlSupportCheck;
import io.raftkv.ctl.service.repository.PointNotCoveredException;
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

/** {@code raftkvctl restore keys}. */
@Command(
        name = "keys",
        description = {
            "Restore selected keys from a backup into the running cluster.",
            "The restore point is the time, log index or backup that you select. By default, only keys that were"
                    + " deleted after the restore point are restored. Use --overwrite to also revert modified keys,"
                    + " and --delete-new to delete keys created after that point. Keys outside the selection are not"
                    + " affected. Use --dry-run to list the changes.",
            "A key with a TTL is restored with the TTL that remained at the restore point. Keys that are"
                    + " attached to a session, either now or in the backup, are skipped, so session locks keep"
                    + " their holders.",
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
final class RestoreKeysCommand extends CtlCommand {
    private static final int NAMED_MAX = 20;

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

    @Option(names = "--overwrite", description = "Also restore keys whose values have changed since the restore point.")
    private boolean overwrite;

    @Option(names = "--delete-new", description = "Also delete keys that did not exist at the restore point.")
    private boolean deleteNew;

    @Mixin
    private WorkDirectoryOption workDirectory;

    @Mixin
    private ChangeOptions change;

    /**
     * @param leftAlone changed by somebody else in the meantime
     * @param ofSessions left alone because they belong to a session, then or now
     * @param absent names that were given, and mean no key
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
    protected ExitCode run(Invocation invocation) throws IOException {
        if (prefixes.isEmpty() && keys.isEmpty()) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "no keys were given",
                    "specify KEYs or --prefix PREFIX; for the whole cluster: raftkvctl restore run");
        }
        prefixes.forEach(prefix -> KeyPrefix.warnIfPattern(invocation, prefix));
        keys.forEach(key -> KeyPrefix.warnIfPrefix(invocation, key));
        point.in(backups);
        Path directory = workDirectory.choose(invocation);
        Optional<String> living = Optional.ofNullable(invocation.survey().take().clusterId());
        try (PointInTimeView then = PointInTimeView.open(invocation, selection(invocation, living), directory)) {
            KeyRestoreDiff changes =
                    KeyRestoreDiff.compare(then.client(), invocation.client(), prefixes, keys, then.file("changes"));
            TtlSupportCheck timed =
                    new TtlSupportCheck(invocation::client, invocation.output(), changes.anyTimed(this::isWanted));
            Plan plan = plan(invocation.context().name(), living, then.point(), changes, timed);
            if (count(changes) == 0) {
                invocation.print(
                        report(invocation, then.point(), changes, new KeyRestoreResult(0, KeyListPreview.NONE)));
                return changes.absent().isEmpty() ? ExitCode.OK : ExitCode.NOT_FOUND;
            }
            if (!new Confirmation(invocation, change).aloud().permits(plan)) {
                return ExitCode.OK;
            }
            timed.begin();
            KeyRestoreResult written = changes.write(invocation.client(), this::isWanted, then::requireUninterrupted);
            invocation.print(report(invocation, then.point(), changes, written));
            return written.leftAlone().count() == 0 && changes.absent().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        }
    }

    private boolean isWanted(KeyDiffKind kind) {
        return switch (kind) {
            case DELETED -> true;
            case CHANGED -> overwrite;
            case CREATED -> deleteNew;
        };
    }

    private long count(KeyRestoreDiff changes) {
        long count = 0;
        for (KeyDiffKind kind : KeyDiffKind.values()) {
            count += isWanted(kind) ? changes.found(kind).count() : 0;
        }
        return count;
    }

    /** What was written since the last backup lies in the log of the nodes, until it is backed up. */
    private RestoreSelection selection(Invocation invocation, Optional<String> living) throws IOException {
        try {
            return RestoreSelection.of(invocation, point, living);
        } catch (PointNotCoveredException beyond) {
            if (beyond.after().isPresent() || beyond.before().isEmpty() || living.isEmpty() || isInFuture()) {
                throw beyond;
            }
            invocation.say("No backup covers that point yet; backing up the newer log entries first");
            RecentBackupOptions.continueChain(invocation, point.repository().location(invocation));
            return afterwards(invocation, living);
        }
    }

    private boolean isInFuture() {
        return point.target()
                .filter(target -> target instanceof RestoreTarget.AtTime time
                        && time.wanted().isAfter(Instant.now()))
                .isPresent();
    }

    /** If nothing was written since the time that is meant, the state of now is that of then. */
    private RestoreSelection afterwards(Invocation invocation, Optional<String> living) throws IOException {
        try {
            return RestoreSelection.of(invocation, point, living);
        } catch (PointNotCoveredException e) {
            if (e.after().isPresent() || point.target().orElseThrow() instanceof RestoreTarget.AtIndex) {
                throw e;
            }
            return RestoreSelection.of(invocation, point.latest(), living);
        }
    }

    private Plan plan(
            String cluster, Optional<String> living, RestorePoint then, KeyRestoreDiff changes, TtlSupportCheck timed) {
        List<String> steps = new ArrayList<>();
        for (KeyDiffKind kind : KeyDiffKind.values()) {
            KeyListPreview found = changes.found(kind);
            if (isWanted(kind) && found.count() > 0) {
                steps.add((kind == KeyDiffKind.CREATED ? "delete " : "restore ") + words(kind, found));
            }
        }
        List<String> remarks = leftAsTheyAre(changes);
        remarks.addAll(absent(changes));
        if (changes.anyTimed(this::isWanted).isPresent()) {
            remarks.add("keys with a TTL are restored with the TTL that remained at that point");
        }
        remarks.addAll(timed.consequences());
        String origin = then.clusterId().toString();
        if (living.filter(origin::equals).isEmpty()) {
            remarks.add("the backup is from ANOTHER CLUSTER, " + origin);
        }
        return new Plan("Restore keys in " + cluster + " as they were at " + words(then), steps, remarks);
    }

    private List<String> leftAsTheyAre(KeyRestoreDiff changes) {
        List<String> left = new ArrayList<>();
        for (KeyDiffKind kind : KeyDiffKind.values()) {
            KeyListPreview found = changes.found(kind);
            if (!isWanted(kind) && found.count() > 0) {
                String option = kind == KeyDiffKind.CREATED ? "--delete-new" : "--overwrite";
                left.add("skipped without " + option + ": " + words(kind, found));
            }
        }
        KeyListPreview bound = changes.ofSessions();
        if (bound.count() > 0) {
            left.add(bound.count()
                    + (bound.count() == 1 ? " session key is" : " session keys are")
                    + " skipped: " + names(bound));
        }
        return left;
    }

    private static List<String> absent(KeyRestoreDiff changes) {
        List<AbsentKey> absent = changes.absent();
        List<String> lines = new ArrayList<>(absent.stream()
                .limit(NAMED_MAX)
                .map(each -> "key not found in the backup or the cluster: " + each.words())
                .toList());
        if (absent.size() > NAMED_MAX) {
            lines.add("and " + (absent.size() - NAMED_MAX) + " more keys not found");
        }
        return lines;
    }

    /** For example {@code 2 deleted keys: app/a, app/b}. */
    private static String words(KeyDiffKind kind, KeyListPreview found) {
        String what = kind == KeyDiffKind.CREATED ? "new" : kind.name().toLowerCase(Locale.ROOT);
        return found.count() + " " + what + (found.count() == 1 ? " key: " : " keys: ") + names(found);
    }

    private static String names(KeyListPreview found) {
        List<String> shown =
                found.shown().subList(0, Math.min(NAMED_MAX, found.shown().size()));
        long more = found.count() - shown.size();
        return String.join(", ", shown) + (more > 0 ? " and " + more + " more" : "");
    }

    private static String words(RestorePoint then) {
        return "index " + then.last().index() + ", " + Instant.ofEpochMilli(then.stampMillis());
    }

    private CommandReport report(
            Invocation invocation, RestorePoint then, KeyRestoreDiff changes, KeyRestoreResult written) {
        String cluster = invocation.context().name();
        CommandReport report = CommandReport.of(
                "KeysRestored",
                new KeysRestored(
                        cluster,
                        then.last().index(),
                        Instant.ofEpochMilli(then.stampMillis()).toString(),
                        written.count(),
                        changes.found(KeyDiffKind.DELETED),
                        changes.found(KeyDiffKind.CHANGED),
                        changes.found(KeyDiffKind.CREATED),
                        written.leftAlone(),
                        changes.ofSessions(),
                        changes.absent()));
        String moment = "as they were at " + words(then);
        if (written.count() == 0) {
            report.line("nothing was written: "
                    + (changes.absent().isEmpty()
                            ? cluster + " already has all restorable keys, " + moment
                            : "check the key names"));
        } else {
            report.line(written.count() + (written.count() == 1 ? " key restored, " : " keys restored, ") + moment);
        }
        leftAsTheyAre(changes).forEach(line -> report.line("  " + line));
        absent(changes).forEach(line -> report.line("  " + line));
        if (written.leftAlone().count() > 0) {
            report.line("  skipped because of a concurrent change: " + names(written.leftAlone()));
        }
        return report;
    }
}
