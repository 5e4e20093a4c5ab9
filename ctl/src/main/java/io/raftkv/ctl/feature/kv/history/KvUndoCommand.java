package io.raftkv.ctl.feature.kv.history;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.ChangeCommand;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.service.backup.TemporaryRestoreDirectory;
import io.raftkv.ctl.service.keys.AgentKeyState;
import io.raftkv.ctl.service.keys.KeyDiffKind;
import io.raftkv.ctl.service.keys.KeyListPreview;
import io.raftkv.ctl.service.keys.KeySelection;
import io.raftkv.ctl.service.keys.KeyState;
import io.raftkv.ctl.service.keys.KeyWritePlan;
import io.raftkv.ctl.service.keys.KeyWriteResult;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Implements {@code raftkvctl kv undo}, which reverts one period's changes and keeps later writes. */
@Command(
        name = "undo",
        description = {
            "Revert the changes of one period, and keep later writes.",
            "Selected keys that the period changed or deleted get their earlier values, and keys that it created are"
                    + " deleted. A key that changed again after the period is a conflict and is left alone. Every"
                    + " write is a compare-and-set. Locks, TTLs and flags are handled as in 'raftkvctl restore keys'.",
            "'raftkvctl kv history' suggests a period, and 'raftkvctl kv diff' shows its changes.",
            "The period is read from the revision history if possible. Otherwise, or with --repo, it is read from backups"
                    + " and WALs, and this machine needs raftkv-agent and disk space for two copies of the cluster's data,"
                    + " one backup chain's log and two copies of the selected keys.",
            "After an interruption, run the command that the plan shows. Keys that are already reverted count as done.",
            "Exits with code 3 if there is a conflict, and with code 4 if no key matches. Exits with code 20 if the"
                    + " history has a gap between the period's start and now."
        },
        footer = {
            "raftkvctl kv undo --prefix config/ --since 30m --until 20m --dry-run",
            "raftkvctl kv undo --prefix config/ --since-index 4811 --until-index 4865"
        })
public final class KvUndoCommand extends ChangeCommand {
    /** Follows each printed undo command. */
    public static final String REVERTS_OTHER_WRITES =
            "  this also reverts any other client's writes to the selected keys between these indexes;"
                    + " preview it with --dry-run";

    private static final Predicate<KeyDiffKind> ALL_KINDS = kind -> true;

    @Mixin
    private KeyHistoryOptions options;

    @Mixin
    private PeriodOptions periodOptions;

    /**
     * The command's structured output. {@code deleted}, {@code changed} and {@code created} are the planned writes, by
     * the change that they revert.
     *
     * @param leftAlone the planned writes that were skipped because of a concurrent change
     * @param undoCommand {@code null} if nothing was written or the last write's index is unknown
     */
    private record KeysReverted(
            String cluster,
            long sinceIndex,
            long untilIndex,
            long written,
            KeyListPreview deleted,
            KeyListPreview changed,
            KeyListPreview created,
            KeyListPreview alreadyReverted,
            KeyListPreview conflicts,
            KeyListPreview leftAlone,
            KeyListPreview ofSessions,
            String undoCommand) {}

    /** @param backups the repository that was read, if any */
    private record PreparedUndo(KeyPeriod period, UndoPlan undo, Optional<ClusterArchives> backups) {}

    @Override
    protected Change prepare(Invocation invocation) throws IOException {
        KeySelection selection = options.selection(invocation);
        PeriodBounds bounds = periodOptions.bounds();
        KeyState live = new AgentKeyState(invocation.client());
        TemporaryRestoreDirectory workspace = options.createWorkspace(invocation);
        this.<Closeable>hold(workspace::close);
        PreparedUndo prepared = readPeriod(invocation, selection, bounds, live, workspace);
        KeyPeriod period = prepared.period();
        UndoPlan undo = prepared.undo();
        SuggestedCommands commands =
                new SuggestedCommands(selection, options.arguments(invocation, prepared.backups(), this::isGiven));
        if (undo.selectedKeys() == 0) {
            throw CtlException.notFound(
                    "no selected key existed at the period's start or end",
                    "check the keys and prefixes: raftkvctl kv list");
        }
        if (undo.writes().count(ALL_KINDS) == 0) {
            return Change.readOnly(
                    invocation, () -> report(invocation, period, undo, KeyWriteResult.NONE, Optional.empty()));
        }
        undo.writes().requireStorableFlags(invocation.client(), ALL_KINDS);
        return Change.printing(
                invocation,
                plan(invocation, period, undo, commands.undo(period)),
                Consent.IRREVERSIBLE,
                () -> execute(invocation, period, undo, commands, workspace));
    }

    private PreparedUndo readPeriod(
            Invocation invocation,
            KeySelection selection,
            PeriodBounds bounds,
            KeyState live,
            TemporaryRestoreDirectory workspace)
            throws IOException {
        PeriodComparison<UndoPlan> planner = (period, recreated) -> {
            try (KeyCountProgress progress =
                    new KeyCountProgress(invocation.output().waiting("compare"), workspace)) {
                return UndoPlan.of(
                        period, selection, live, recreated, workspace.path().resolve("writes"), progress);
            }
        };
        if (!options.namesRepository()) {
            Optional<PreparedUndo> fromHistory = new RevisionPeriodReader(invocation, selection, bounds)
                    .tryCompare((period, recreated) -> {
                        UndoPlan undo = planner.apply(period, recreated);
                        RevisionPeriodReader.requireNoTtl(undo.writes().anyKeyWithTtl(ALL_KINDS));
                        return new PreparedUndo(period, undo, Optional.empty());
                    });
            if (fromHistory.isPresent()) {
                return fromHistory.get();
            }
        }
        KeyHistorySources sources = options.sources(invocation);
        try (PeriodReader reader = new PeriodReader(invocation, sources, selection, bounds, workspace)) {
            KeyPeriod period = reader.readWithLaterChanges();
            return new PreparedUndo(period, planner.apply(period, reader::wasRecreated), sources.archives());
        }
    }

    private ExitCode execute(
            Invocation invocation,
            KeyPeriod period,
            UndoPlan undo,
            SuggestedCommands commands,
            TemporaryRestoreDirectory workspace)
            throws IOException {
        KeyWritePlan writes = undo.writes();
        LogIndexProbe index =
                new LogIndexProbe(invocation, Optional.of(period.end().epoch()), Optional.empty());
        long firstIndex = index.read() + 1;
        invocation.info("writing from index " + firstIndex);
        KeyWriteResult result;
        try (KeyCountProgress progress = new KeyCountProgress(
                invocation.output().waiting("write " + writes.count(ALL_KINDS) + " keys"), workspace)) {
            result = writes.write(invocation.client(), ALL_KINDS, progress);
        } catch (CtlException e) {
            invocation.warn("some keys may already be reverted; to continue: " + commands.undo(period));
            throw e;
        }
        return report(
                invocation,
                period,
                undo,
                result,
                result.count() == 0
                        ? Optional.empty()
                        : lastIndex(invocation, index).map(last -> commands.undo(firstIndex, last)));
    }

    private static Optional<Long> lastIndex(Invocation invocation, LogIndexProbe index) {
        try {
            return Optional.of(index.read());
        } catch (CtlException e) {
            invocation.warn("the last write's index is unknown (" + e.getMessage()
                    + "); to undo this undo, find its period with raftkvctl kv history");
            return Optional.empty();
        }
    }

    private static Plan plan(Invocation invocation, KeyPeriod period, UndoPlan undo, String pinned) {
        List<String> steps = new ArrayList<>();
        undo.writes().changed(KeyDiffKind.CHANGED).addLine(steps, "revert ", "changed");
        undo.writes().changed(KeyDiffKind.DELETED).addLine(steps, "restore ", "deleted");
        undo.writes().changed(KeyDiffKind.CREATED).addLine(steps, "delete ", "created");
        List<String> remarks = skippedLines(undo);
        if (undo.writes().anyKeyWithTtl(ALL_KINDS).isPresent()) {
            remarks.add("keys with a TTL get the TTL that remained at the period's start");
        }
        remarks.add("to run or resume with exactly this period: " + pinned);
        return new Plan("Undo the changes in " + invocation.context().name() + " " + period.describe(), steps, remarks);
    }

    private static List<String> skippedLines(UndoPlan undo) {
        List<String> lines = new ArrayList<>();
        if (undo.alreadyReverted().count() > 0) {
            lines.add(
                    "keys that are already reverted: " + undo.alreadyReverted().count());
        }
        undo.conflicts().addLine(lines, "left alone because of a later change: ", "conflicting");
        undo.writes().sessionKeys().addLine(lines, "left alone to protect locks: ", "session");
        return lines;
    }

    private static ExitCode report(
            Invocation invocation,
            KeyPeriod period,
            UndoPlan undo,
            KeyWriteResult result,
            Optional<String> undoCommand) {
        KeyWritePlan writes = undo.writes();
        KeysReverted data = new KeysReverted(
                invocation.context().name(),
                period.firstIndex(),
                period.end().index(),
                result.count(),
                writes.changed(KeyDiffKind.DELETED),
                writes.changed(KeyDiffKind.CHANGED),
                writes.changed(KeyDiffKind.CREATED),
                undo.alreadyReverted(),
                undo.conflicts(),
                result.leftAlone(),
                writes.sessionKeys(),
                undoCommand.orElse(null));
        CommandReport report = CommandReport.of("KeysReverted", data);
        List<String> skipped = skippedLines(undo);
        result.leftAlone().addLine(skipped, "left alone because of a concurrent change: ", "conflicting");
        if (result.count() == 0) {
            report.line(
                    "nothing was written", skipped.isEmpty() ? ": no selected key differs " + period.describe() : "");
        } else if (result.leftAlone().count() > 0) {
            report.line(result.count() + " of " + writes.count(ALL_KINDS) + " planned keys were written");
        } else {
            report.line(data.changed().count() + " reverted, " + data.deleted().count() + " restored, "
                    + data.created().count() + " deleted");
        }
        skipped.forEach(line -> report.line("  " + line));
        undoCommand.ifPresent(command ->
                report.line("to undo this undo:").line("  " + command).line(REVERTS_OTHER_WRITES));
        invocation.print(report);
        return undo.conflicts().count() + result.leftAlone().count() == 0 ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
