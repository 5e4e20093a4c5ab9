package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.Hazard;
import io.raftkv.ctl.service.rolling.RollingOperation;
import io.raftkv.ctl.service.rolling.RolloutParameters;
import java.io.IOException;
import java.util.Optional;

/**
 * A plan together with the action that carries it out. Every change runs through {@link #run}, so all commands treat a
 * dry run, a hazard, the prompt and the field {@code changed} alike. If the action takes the operation lease, the
 * members are then compared with those that the plan was made from.
 */
public final class Change {
    /** A step of a command that may fail with an I/O error. */
    @FunctionalInterface
    public interface Action<T> {
        T run() throws IOException;
    }

    private final Invocation invocation;
    private final Plan plan;
    private final Consent consent;
    private final Action<ExitCode> action;
    private Action<ExitCode> preview;
    private Action<ExitCode> previewCheck = () -> ExitCode.OK;
    private Runnable cleanUp = () -> {};
    private Optional<Runnable> sideTask = Optional.empty();
    private Optional<CtlException> refusal = Optional.empty();
    private boolean readOnly;

    private Change(Invocation invocation, Plan plan, Consent consent, Action<ExitCode> action) {
        this.invocation = invocation;
        this.plan = plan;
        this.consent = consent;
        this.action = action;
    }

    /**
     * Returns a change whose action returns the result to print.
     *
     * @param plan with {@link Plan#NONE}, the action runs without a prompt, and must change nothing
     */
    public static Change of(Invocation invocation, Plan plan, Consent consent, Action<CommandReport> action) {
        return printing(invocation, plan, consent, () -> {
            invocation.print(action.run());
            return ExitCode.OK;
        });
    }

    /** Works like {@link #of}, for an action that prints its own result and chooses the exit code. */
    public static Change printing(Invocation invocation, Plan plan, Consent consent, Action<ExitCode> action) {
        return new Change(invocation, plan, consent, action);
    }

    /** Returns the change of a command whose requested state already exists. A dry run prints an empty plan. */
    public static Change none(Invocation invocation, CommandReport result) {
        return of(invocation, Plan.NONE, Consent.ALWAYS, () -> result);
    }

    /** Returns the form of a command that only reads, such as a list. Its action also runs in a dry run. */
    public static Change readOnly(Invocation invocation, Action<ExitCode> action) {
        Change change = printing(invocation, Plan.NONE, Consent.NOT_NEEDED, action);
        change.readOnly = true;
        return change;
    }

    public static Change readOnly(Invocation invocation, CommandReport result) {
        return readOnly(invocation, none(invocation, result).action);
    }

    /** Returns a change that runs a procedure as a journaled operation. */
    public static Change operation(Invocation invocation, OperationKind<?> kind, Procedure procedure, Consent consent) {
        return of(
                invocation,
                Plan.of(procedure),
                consent,
                () -> kind.conclude(new OperationRunner(invocation).execute(kind, procedure)));
    }

    /** Returns a change that restarts nodes one at a time, as a journaled operation. */
    public static <P extends RolloutParameters> Change rolling(
            Invocation invocation, RollingOperation<P> kind, P parameters) {
        return operation(invocation, kind, kind.procedure(parameters), Consent.toRestart(parameters.rolling()));
    }

    /**
     * Returns the change that finishes another administrator's operation of this kind. Only if there is no such
     * operation is a new change prepared, because a half-finished operation misleads a planner.
     *
     * @param adoption has the inputs from the command line
     * @throws CtlException if another operation has to be finished first
     */
    public static Change takeOverOr(
            Invocation invocation, OperationKind<?> kind, Adoption adoption, Action<Change> newChange)
            throws IOException {
        Optional<Change> takeover = new OperationTakeover(invocation).finishUnfinished(kind, adoption);
        return takeover.isPresent() ? takeover.get() : newChange.run();
    }

    /**
     * Refuses the change, also in a dry run, unless the hazard's own option has accepted the problem.
     *
     * @param saferRemedy the way to get the right result, with one step per line
     */
    public Change hazard(Hazard hazard, boolean accepted, Optional<String> problem, String saferRemedy) {
        refusal = refusal.or(() -> problem.filter(any -> !accepted).map(text -> hazard.refusal(text, saferRemedy)));
        return this;
    }

    /** Replaces the plan that a dry run prints. The preview prints its own output and chooses the exit code. */
    public Change preview(Action<ExitCode> replacement) {
        preview = replacement;
        return this;
    }

    public Change preview(CommandReport replacement) {
        return preview(none(invocation, replacement).action);
    }

    /** Sets a check that follows a successful dry run's output, and chooses the exit code. */
    public Change afterPreview(Action<ExitCode> check) {
        previewCheck = check;
        return this;
    }

    /** Sets the task that undoes the preparation if the action does not start, such as removing a copied package. */
    public Change unlessConfirmed(Runnable task) {
        cleanUp = task;
        return this;
    }

    /** Sets a task that follows the action. It needs no confirmation, but counts as a change. */
    public Change withSideTask(Runnable task) {
        sideTask = Optional.of(task);
        return this;
    }

    /**
     * Prints the plan in a dry run. Otherwise, obtains the consent and runs the action.
     *
     * @throws CtlException if the change is refused, or the operator declines or cannot be prompted
     */
    public ExitCode run() throws IOException {
        if (readOnly) {
            invocation.onPlanned(false);
            return action.run();
        }
        boolean confirmed = false;
        try {
            if (refusal.isPresent()) {
                throw refusal.get();
            }
            Confirmation confirmation = new Confirmation(invocation, plan, consent);
            invocation.onPlanned(!plan.equals(Plan.NONE) || sideTask.isPresent());
            if (invocation.isDryRun()) {
                return dryRun(confirmation.plan());
            }
            confirmation.obtain();
            confirmed = true;
        } finally {
            if (!confirmed) {
                cleanUp.run();
            }
        }
        ExitCode code = action.run();
        sideTask.ifPresent(Runnable::run);
        return code;
    }

    /** Runs the action as a step of another change, whose confirmed plan includes it. */
    public void runAsStep() throws IOException {
        action.run();
    }

    /** Undoes the preparation of a step that will not run. */
    public void discard() {
        cleanUp.run();
    }

    private ExitCode dryRun(Plan shown) throws IOException {
        invocation.warnIfContextOutdated();
        ExitCode code = (preview != null ? preview : none(invocation, shown.report()).action).run();
        invocation.info("DRY RUN: nothing changed");
        return code == ExitCode.OK ? previewCheck.run() : code;
    }
}
