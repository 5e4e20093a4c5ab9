package io.raftkv.ctl.restore;

import io.raftkv.api.ExitCode;
import io.raftkv.backup.RestorePoint;
import io.raftkv.backup.RestoreTarget;
import io.raftkv.ctl.backup.BackupListCommand.BackupIds;
import io.raftkv.ctl.backup.FreshBackup;
import io.raftkv.ctl.backup.TemporaryPlace.WorkDirectory;
import io.raftkv.ctl.cli.ChangeOptions;
import io.raftkv.ctl.cli.Confirmation;
import io.raftkv.ctl.cli.CtlCommand;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.KeyPrefix;
import io.raftkv.ctl.cli.Plan;
import io.raftkv.ctl.kv.TimedWrites;
import io.raftkv.ctl.output.CtlException;
import io.raftkv.ctl.output.Report;
import io.raftkv.ctl.repository.BackupChains.PointNotCoveredException;
import io.raftkv.ctl.restore.KeyChanges.Found;
import io.raftkv.ctl.restore.KeyChanges.Kind;
import io.raftkv.ctl.restore.KeyChanges.Written;
import io.raftkv.ctl.restore.RestoreCommand.PointOptions;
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
            "Bring some keys back into the living cluster, as they were at an earlier time. Nothing else changes there.",
            "Keys that were deleted since then come back. Keys that have another value now stay as they are, unless you give"
                    + " --overwrite; keys that are new stay, unless you give --delete-new. --dry-run names them all.",
            "A key with a ttl comes back with the time that it had left. Keys that belong to a session, then or now, are never"
                    + " touched: a lock of a session stays with its holder.",
            "The backup is restored into a temporary agent on this machine, which needs raftkv-agent and room for all its data."
                    + " If the time is after the last backup, the log since then is backed up first.",
            "If it is interrupted, run it again: what is back already is left out. Give the printed index then, not an age.",
            "Exit 3 if a key was changed in the meantime and therefore left alone, or if only some of the given names exist; 4"
                    + " if nothing was written because a name does not exist; 20 if no backup covers that time."
        })
final class RestoreKeysCommand extends CtlCommand {
    private static final int NAMED_MAX = 20;

    @Parameters(arity = "0..*", paramLabel = "KEY", description = "Bring back these keys.")
    private List<String> keys = List.of();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Bring back the keys that begin with PREFIX. May be given several times.")
    private List<String> prefixes = List.of();

    @Mixin
    private PointOptions point;

    @Option(
            names = "--backup",
            paramLabel = "ID|FILE",
            completionCandidates = BackupIds.class,
            description =
                    "Use this backup (default: what the repository has for that time). Several FILEs: a full backup"
                            + " and the incremental ones that follow it.")
    private List<String> backups = List.of();

    @Option(names = "--overwrite", description = "Also bring back the earlier value of keys that have another one now.")
    private boolean overwrite;

    @Option(names = "--delete-new", description = "Also delete keys that did not exist then.")
    private boolean deleteNew;

    @Mixin
    private WorkDirectory workDirectory;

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
            Found deleted,
            Found changed,
            Found created,
            Found leftAlone,
            Found ofSessions,
            List<AbsentKey> absent) {}

    @Override
    protected ExitCode run(Invocation invocation) throws IOException {
        if (prefixes.isEmpty() && keys.isEmpty()) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "no keys were given",
                    "give KEYs or --prefix PREFIX; for the whole cluster: raftkvctl restore run");
        }
        prefixes.forEach(prefix -> KeyPrefix.warnIfPattern(invocation, prefix));
        keys.forEach(key -> KeyPrefix.warnIfPrefix(invocation, key));
        point.in(backups);
        Path directory = workDirectory.choose(invocation);
        Optional<String> living = Optional.ofNullable(invocation.survey().take().clusterId());
        try (PastKeys then = PastKeys.open(invocation, selection(invocation, living), directory)) {
            KeyChanges changes =
                    KeyChanges.compare(then.client(), invocation.client(), prefixes, keys, then.file("changes"));
            TimedWrites timed = new TimedWrites(invocation, changes.anyTimed(this::isWanted));
            Plan plan = plan(invocation.context().name(), living, then.point(), changes, timed);
            if (count(changes) == 0) {
                invocation.print(report(invocation, then.point(), changes, new Written(0, Found.NONE)));
                return changes.absent().isEmpty() ? ExitCode.OK : ExitCode.NOT_FOUND;
            }
            if (!new Confirmation(invocation, change).aloud().permits(plan)) {
                return ExitCode.OK;
            }
            timed.begin();
            Written written = changes.write(invocation.client(), this::isWanted, then::requireUninterrupted);
            invocation.print(report(invocation, then.point(), changes, written));
            return written.leftAlone().count() == 0 && changes.absent().isEmpty() ? ExitCode.OK : ExitCode.PARTIAL;
        }
    }

    private boolean isWanted(Kind kind) {
        return switch (kind) {
            case DELETED -> true;
            case CHANGED -> overwrite;
            case CREATED -> deleteNew;
        };
    }

    private long count(KeyChanges changes) {
        long count = 0;
        for (Kind kind : Kind.values()) {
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
            invocation.say("No backup reaches that far yet: the log since the last one is backed up first");
            FreshBackup.continueChain(invocation, point.repository().location(invocation));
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
            String cluster, Optional<String> living, RestorePoint then, KeyChanges changes, TimedWrites timed) {
        List<String> steps = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            Found found = changes.found(kind);
            if (isWanted(kind) && found.count() > 0) {
                steps.add((kind == Kind.CREATED ? "delete " : "bring back ") + words(kind, found));
            }
        }
        List<String> remarks = leftAsTheyAre(changes);
        remarks.addAll(absent(changes));
        if (changes.anyTimed(this::isWanted).isPresent()) {
            remarks.add("keys with a ttl come back with the time that they had left then");
        }
        remarks.addAll(timed.consequences());
        String origin = then.clusterId().toString();
        if (living.filter(origin::equals).isEmpty()) {
            remarks.add("the backup is of ANOTHER CLUSTER, " + origin);
        }
        return new Plan("Bring keys of " + cluster + " back as they were at " + words(then), steps, remarks);
    }

    private List<String> leftAsTheyAre(KeyChanges changes) {
        List<String> left = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            Found found = changes.found(kind);
            if (!isWanted(kind) && found.count() > 0) {
                String option = kind == Kind.CREATED ? "--delete-new" : "--overwrite";
                left.add("without " + option + " these stay as they are: " + words(kind, found));
            }
        }
        Found bound = changes.ofSessions();
        if (bound.count() > 0) {
            left.add(bound.count()
                    + (bound.count() == 1 ? " key of a session is" : " keys of sessions are")
                    + " left alone: " + names(bound));
        }
        return left;
    }

    private static List<String> absent(KeyChanges changes) {
        List<AbsentKey> absent = changes.absent();
        List<String> lines = new ArrayList<>(absent.stream()
                .limit(NAMED_MAX)
                .map(each -> "there was no key, and is none, called " + each.words())
                .toList());
        if (absent.size() > NAMED_MAX) {
            lines.add("and " + (absent.size() - NAMED_MAX) + " more names without a key");
        }
        return lines;
    }

    /** For example {@code 2 deleted keys: app/a, app/b}. */
    private static String words(Kind kind, Found found) {
        String what = kind == Kind.CREATED ? "new" : kind.name().toLowerCase(Locale.ROOT);
        return found.count() + " " + what + (found.count() == 1 ? " key: " : " keys: ") + names(found);
    }

    private static String names(Found found) {
        List<String> shown =
                found.shown().subList(0, Math.min(NAMED_MAX, found.shown().size()));
        long more = found.count() - shown.size();
        return String.join(", ", shown) + (more > 0 ? " and " + more + " more" : "");
    }

    private static String words(RestorePoint then) {
        return "index " + then.last().index() + ", " + Instant.ofEpochMilli(then.stampMillis());
    }

    private Report report(Invocation invocation, RestorePoint then, KeyChanges changes, Written written) {
        String cluster = invocation.context().name();
        Report report = Report.of(
                "KeysRestored",
                new KeysRestored(
                        cluster,
                        then.last().index(),
                        Instant.ofEpochMilli(then.stampMillis()).toString(),
                        written.count(),
                        changes.found(Kind.DELETED),
                        changes.found(Kind.CHANGED),
                        changes.found(Kind.CREATED),
                        written.leftAlone(),
                        changes.ofSessions(),
                        changes.absent()));
        String moment = "as they were at " + words(then);
        if (written.count() == 0) {
            report.line("nothing was written: "
                    + (changes.absent().isEmpty()
                            ? cluster + " has what can come back already, " + moment
                            : "look at the names"));
        } else {
            report.line(written.count() + (written.count() == 1 ? " key is back, " : " keys are back, ") + moment);
        }
        leftAsTheyAre(changes).forEach(line -> report.line("  " + line));
        absent(changes).forEach(line -> report.line("  " + line));
        if (written.leftAlone().count() > 0) {
            report.line("  changed by somebody else in the meantime, and left alone: " + names(written.leftAlone()));
        }
        return report;
    }
}
