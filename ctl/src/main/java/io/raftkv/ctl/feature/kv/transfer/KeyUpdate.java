package io.raftkv.ctl.feature.kv.transfer;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.base.output.InterruptHook;
import io.raftkv.ctl.base.output.OutputFormat;
import io.raftkv.ctl.base.output.ProgressBar;
import io.raftkv.ctl.cli.Change;
import io.raftkv.ctl.cli.Consent;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.feature.kv.history.KeyDiffReport;
import io.raftkv.ctl.feature.kv.history.KvUndoCommand;
import io.raftkv.ctl.feature.kv.history.UndoRecorder;
import io.raftkv.ctl.service.keys.KeyDiffKind;
import io.raftkv.ctl.service.keys.KeyListPreview;
import io.raftkv.ctl.service.keys.KeyPair;
import io.raftkv.ctl.service.keys.KeyRecord;
import io.raftkv.ctl.service.keys.KeyWritePlan;
import io.raftkv.ctl.service.keys.KeyWriteResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Plans, writes and reports the changes of {@code kv import --prune}, {@code kv copy} and {@code kv move}. Unless the
 * changes fit one batch, keys are pruned only after all puts have succeeded, so that a renamed file cannot be lost.
 */
final class KeyUpdate {
    static final String HELP =
            "A prefix to prune, copy or move must end with one of / : . _ - so that it cannot match its siblings. A change"
                    + " of up to 200 keys and 400 KiB is atomic. A key that changes after the plan, or that a session holds, is"
                    + " not overwritten: the command exits with code 3, or with code 6 if it wrote nothing.";

    // A write plan reverts differences, so it creates the keys that count as deleted.
    private static final KeyDiffKind CREATE = KeyDiffKind.DELETED;
    private static final KeyDiffKind DELETE = KeyDiffKind.CREATED;
    private static final String REPEAT = "repeat the command to make the remaining changes";
    private static final String UNDO = "or undo the writes as an admin: ";

    private final Invocation invocation;
    private final Optional<KeyDiffReport> diff;
    private final AtomicLong written = new AtomicLong();
    private KeyWritePlan writes;
    private KeyListPreview conflicts = KeyListPreview.NONE;
    private KeyListPreview differing = KeyListPreview.NONE;
    private long unchanged;
    private boolean atomic;

    /** The structured output. {@code created}, {@code updated} and {@code deleted} are the planned writes. */
    private record KeysUpdated(
            boolean changed,
            boolean atomic,
            long written,
            long unchanged,
            KeyListPreview created,
            KeyListPreview updated,
            KeyListPreview deleted,
            KeyListPreview conflicts,
            KeyListPreview ofSessions,
            KeyListPreview differing,
            String undoCommand,
            List<?> diff) {}

    /** @param comparison calls {@link #add} for each key */
    KeyUpdate(Invocation invocation, boolean withDiff, Consumer<KeyUpdate> comparison) throws IOException {
        this.invocation = invocation;
        this.diff = withDiff ? Optional.of(new KeyDiffReport(Integer.MAX_VALUE, true)) : Optional.empty();
        Path spool = Files.createTempFile("raftkvctl-writes", null);
        spool.toFile().deleteOnExit();
        KeyWritePlan.build(spool, plan -> {
            writes = plan;
            comparison.accept(this);
        });
        atomic = count() == 1 || writes.fitsOneBatch();
    }

    static boolean isHeld(Optional<KeyRecord> live) {
        return KeyWritePlan.isSessionKey(new KeyPair(Optional.empty(), live));
    }

    /** Plans the write, if any, that makes a live key equal to the wanted key. An empty side is an absent key. */
    void add(Optional<KeyRecord> live, Optional<KeyRecord> wanted) {
        KeyPair pair = new KeyPair(live, wanted);
        if (pair.difference().isEmpty()) {
            unchanged++;
        } else if (isHeld(live) && wanted.isPresent()) {
            addConflict(pair.key());
        } else {
            writes.revert(new KeyPair(wanted, live));
            diff.filter(any -> !isHeld(live)).ifPresent(report -> report.add(pair));
        }
    }

    /** Plans a copy over a live key, and the deletion of its source if the source is moved. */
    void addCopy(KeyPair target, boolean upToDate, Optional<KeyRecord> movedSource) {
        if (upToDate) {
            unchanged++;
            movedSource.ifPresent(
                    source -> writes.deleteMoved(source, target.before().orElseThrow()));
        } else {
            writes.put(target.before(), target.after().orElseThrow(), movedSource);
        }
    }

    void addConflict(byte[] key) {
        conflicts = conflicts.with(key);
    }

    long count() {
        return writes.count(kind -> true);
    }

    KeyListPreview deletions() {
        return writes.changed(DELETE);
    }

    /** Returns the exit code that the writes have if no key changes after the plan. */
    ExitCode predictExitCode() {
        if (conflicts.count() == 0) {
            return ExitCode.OK;
        }
        invocation.warn("a session prevents writing " + conflicts.describe("conflicting"));
        return count() == 0 ? ExitCode.REFUSED : ExitCode.PARTIAL;
    }

    /**
     * @param destructive whether even an unprotected cluster needs confirmation
     * @param action calls {@link #write}
     */
    Change toChange(String title, boolean destructive, Change.Action<ExitCode> action) {
        List<String> remarks = new ArrayList<>();
        remarks.add(atomic ? "the change is atomic" : "the change is not atomic, because it does not fit one batch");
        if (invocation.isDryRun()) {
            remarks.addAll(unchangedLine());
        }
        remarks.addAll(skippedLines());
        Plan plan = new Plan(
                title + " in " + invocation.context().displayName(), writeLines("create", "change", "delete"), remarks);
        Consent consent = destructive ? Consent.IRREVERSIBLE : Consent.IF_PROTECTED.showingConsequences();
        Change change = Change.printing(invocation, count() == 0 ? Plan.NONE : plan, consent, action);
        CommandReport planned = report(count() > 0, Optional.empty());
        diff.flatMap(KeyDiffReport::truncationWarning).ifPresent(invocation::warn);
        OutputFormat format = invocation.output().format();
        if (format == OutputFormat.JSON || format == OutputFormat.YAML) {
            return change.preview(planned);
        }
        diff.ifPresent(values -> {
            values.addDiffs(planned);
            invocation.print(planned);
        });
        return change;
    }

    /**
     * @param maySplit whether a change that was planned as atomic may be split if the agent rejects its batch
     * @param recorder empty if the command offers no undo
     * @param verification called after all planned writes have succeeded, and returns the keys that are still wrong
     */
    ExitCode write(
            AgentClient client,
            boolean maySplit,
            Optional<UndoRecorder> recorder,
            Supplier<KeyListPreview> verification)
            throws IOException {
        Supplier<String> state = () -> written + " of " + count() + " planned keys were written";
        KeyWriteResult result;
        try (ProgressBar progress = invocation.output().waiting("write " + count() + " keys");
                InterruptHook ignored = InterruptHook.withMessage(
                        invocation.output(),
                        () -> "interrupted: at least " + state.get() + "; " + REPEAT
                                + recorder.flatMap(UndoRecorder::openEndedUndoCommand)
                                        .map(command -> ", " + UNDO + command)
                                        .orElse(""))) {
            result = send(client, progress, maySplit);
            written.set(result.count());
            if (result.count() > 0 && result.count() == count()) {
                differing = verification.get();
            }
        } catch (CtlException e) {
            CtlException failure = written.get() == 0
                    ? e
                    : new CtlException(
                            ExitCode.PARTIAL,
                            "at least " + state.get() + ": " + e.getMessage(),
                            "fix the cause, and " + REPEAT,
                            e);
            if (written.get() > 0 || e.exitCode() == ExitCode.TIMEOUT) {
                recorder.flatMap(UndoRecorder::undoCommand).ifPresent(command -> failure.addRemedy(UNDO + command));
            }
            throw failure;
        }
        boolean complete = result.count() == count() && conflicts.count() == 0 && differing.count() == 0;
        List<String> lines =
                result.count() == count() ? writeLines("created", "changed", "deleted") : List.of(state.get());
        conflicts = new KeyListPreview(
                conflicts.count() + result.leftAlone().count(),
                Stream.concat(result.leftAlone().shown().stream(), conflicts.shown().stream())
                        .toList());
        Optional<String> undo = result.count() == 0 ? Optional.empty() : recorder.flatMap(UndoRecorder::undoCommand);
        CommandReport report = report(result.count() > 0, undo).name(written.toString());
        (lines.isEmpty() ? List.of("nothing was written") : lines).forEach(report::line);
        unchangedLine().forEach(report::line);
        skippedLines().forEach(report::line);
        undo.ifPresent(command -> report.line("to undo all changes to the prefix during this import, as an admin:")
                .line("  " + command)
                .line(KvUndoCommand.REVERTS_OTHER_WRITES));
        invocation.print(report);
        return complete ? ExitCode.OK : result.count() == 0 ? ExitCode.REFUSED : ExitCode.PARTIAL;
    }

    private KeyWriteResult send(AgentClient client, ProgressBar progress, boolean maySplit) throws IOException {
        if (atomic && count() > 1) {
            try {
                return writes.writeAtomically(client);
            } catch (AgentException e) {
                if (e.errorCode() != ErrorCode.TOO_LARGE) {
                    throw e;
                }
                if (!maySplit) {
                    throw Hazard.INCOMPLETE.refusal(
                            "nothing was written, because the change cannot be atomic: " + e.getMessage(),
                            "change fewer keys at a time");
                }
                atomic = false;
            }
        }
        LongConsumer onProgress = keys -> {
            written.set(keys);
            progress.note(keys + " keys done");
        };
        KeyWriteResult puts = writes.write(client, kind -> kind != DELETE, onProgress);
        if (puts.leftAlone().count() > 0) {
            return puts;
        }
        KeyWriteResult deletes = writes.write(client, DELETE::equals, keys -> onProgress.accept(puts.count() + keys));
        return new KeyWriteResult(puts.count() + deletes.count(), deletes.leftAlone());
    }

    private List<String> writeLines(String create, String change, String delete) {
        List<String> lines = new ArrayList<>();
        writes.changed(CREATE).addLine(lines, create + " ", "new");
        writes.changed(KeyDiffKind.CHANGED).addLine(lines, change + " ", "existing");
        writes.changed(DELETE).addLine(lines, delete + " ", "old");
        return lines;
    }

    private List<String> unchangedLine() {
        return unchanged == 0 ? List.of() : List.of("keys that are already up to date: " + unchanged);
    }

    private List<String> skippedLines() {
        List<String> lines = new ArrayList<>();
        writes.sessionKeys().addLine(lines, "left alone to protect locks: ", "session");
        conflicts.addLine(lines, "left alone because of a session or a concurrent change: ", "conflicting");
        differing.addLine(lines, "another client has made the prefix differ from the source: ", "differing");
        return lines;
    }

    private CommandReport report(boolean changed, Optional<String> undoCommand) {
        KeysUpdated data = new KeysUpdated(
                changed,
                atomic,
                written.get(),
                unchanged,
                writes.changed(CREATE),
                writes.changed(KeyDiffKind.CHANGED),
                writes.changed(DELETE),
                conflicts,
                writes.sessionKeys(),
                differing,
                undoCommand.orElse(null),
                diff.map(KeyDiffReport::differences).orElse(null));
        return CommandReport.of("KeysUpdated", data);
    }
}
