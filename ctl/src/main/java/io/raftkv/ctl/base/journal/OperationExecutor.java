package io.raftkv.ctl.base.journal;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Executes an operation or rolls it back. Each journal record is fsynced before the change that it announces or after
 * the change that it reports. The process may therefore crash at any point, and the next process recovers by checking
 * the steps' postconditions.
 */
public final class OperationExecutor {
    private final Procedure procedure;
    private final LockedOperation journal;
    private final OperationListener listener;
    private final BooleanSupplier stopRequested;
    private final StepGuard permit;
    private final Clock clock;
    private OptionalInt failedStep = OptionalInt.empty();

    /**
     * @param stopRequested polled between steps
     * @param permit checked before each step that has work to do
     * @throws CtlException if the steps differ from those that the operation began with
     */
    public OperationExecutor(
            Procedure procedure,
            LockedOperation journal,
            OperationListener listener,
            BooleanSupplier stopRequested,
            StepGuard permit,
            Clock clock) {
        this.procedure = procedure;
        this.journal = journal;
        this.listener = listener;
        this.stopRequested = stopRequested;
        this.permit = permit;
        this.clock = clock;
        List<String> originalSteps = journal.operation().begun().steps();
        if (!originalSteps.equals(procedure.stepNames())) {
            throw CtlException.refused(
                    "operation " + journal.operation().id()
                            + " was started with different steps than this version would use: "
                            + originalSteps + ", now " + procedure.stepNames() + "; it was started by "
                            + journal.operation().begun().program(),
                    "revert any changes to the context, or use the raftkvctl version that started the operation;"
                            + command(
                                    " if the cluster is already repaired: raftkvctl op abort --as-it-stands %s",
                                    journal.operation().id()));
        }
    }

    /**
     * Checks all steps in order and executes each step whose postcondition does not hold.
     *
     * @throws IOException or {@link CtlException} from the failed step; the operation ends as aborted if no step had
     *     any effect, and can be resumed otherwise
     */
    public ExecutionOutcome execute() throws IOException {
        journal.operation().requireOpen();
        if (journal.operation().aborting()) {
            throw CtlException.refused(
                    "operation " + journal.operation().id() + " is being rolled back",
                    command("raftkvctl op abort %s", journal.operation().id()));
        }
        for (int number = 1; number <= procedure.steps().size(); number++) {
            if (stopRequested.getAsBoolean()) {
                return ExecutionOutcome.STOPPED;
            }
            try {
                execute(number, procedure.steps().get(number - 1));
            } catch (JournalWriteException e) {
                throw e;
            } catch (IOException | RuntimeException e) {
                abortIfNoEffect(e);
                throw e;
            }
        }
        journal.append(new JournalRecord.Ended(OperationOutcome.DONE, null, clock.millis()));
        return ExecutionOutcome.ENDED;
    }

    /**
     * Returns the number of the step whose precheck or journaled action failure stopped {@link #execute}. Empty if the
     * cause was another holder's lease or the journal itself.
     */
    public OptionalInt failedStep() {
        return failedStep;
    }

    private void execute(int number, Step step) throws IOException {
        listener.checking(number, step.description());
        if (checkDoneOrRequireReady(number, step)) {
            boolean recorded = journal.operation().steps().get(number - 1).progress() == StepPhase.DONE;
            if (!recorded) {
                journal.append(new JournalRecord.Done(number, true, clock.millis()));
            }
            if (!recorded && step.hasPriorEffect()) {
                listener.done(number, step.description()); // this command performed the step before the journal existed
            } else {
                listener.alreadyDone(number, step.description());
            }
            return;
        }
        permit.require(number, step);
        journal.append(new JournalRecord.Intended(number, clock.millis()));
        ProgressListener progress = listener.started(number, step.description());
        try {
            act(step, progress);
        } catch (IOException | RuntimeException e) {
            recordFailure(number, e);
            failedStep = OptionalInt.of(number);
            listener.failed(number, step.description());
            throw e;
        }
        journal.append(new JournalRecord.Done(number, false, clock.millis()));
        listener.done(number, step.description());
    }

    /** @return true if the step is already done, or false if it is ready to run */
    private boolean checkDoneOrRequireReady(int number, Step step) throws IOException {
        try {
            if (step.isComplete()) {
                return true;
            }
            step.requireReady();
            return false;
        } catch (IOException | RuntimeException e) {
            failedStep = OptionalInt.of(number);
            throw e;
        }
    }

    /**
     * Runs the action and decides success by the postcondition, because a failed action may have taken effect and a
     * successful action may not have.
     */
    private static void act(Step step, ProgressListener progress) throws IOException {
        try {
            step.execute(progress);
        } catch (IOException | RuntimeException e) {
            if (isCompleteDespite(step, e)) {
                return;
            }
            throw e;
        }
        if (!step.isComplete()) {
            throw new CtlException(
                    ExitCode.FAILURE, step.description() + ": the step ran, but did not have the expected effect");
        }
    }

    private static boolean isCompleteDespite(Step step, Exception failure) {
        try {
            return step.isComplete();
        } catch (IOException | RuntimeException e) {
            failure.addSuppressed(e);
            return false;
        }
    }

    private void abortIfNoEffect(Exception failure) throws IOException {
        boolean early = procedure.steps().stream().anyMatch(Step::hasPriorEffect);
        if (journal.operation().ended().isEmpty() && journal.operation().isWithoutEffect() && !early) {
            String remark = "nothing was changed: " + ErrorMessages.of(failure);
            journal.append(new JournalRecord.Ended(OperationOutcome.ABORTED, remark, clock.millis()));
        }
    }

    /**
     * Rolls back every step that may have taken effect, in reverse order.
     *
     * @throws IOException or {@link CtlException} from the failed undo; earlier steps are untouched unless it has a
     *     {@link Step#soleNode}, and the abort can be retried
     */
    public ExecutionOutcome rollBack(OperatorIdentity operator) throws IOException {
        journal.operation().requireOpen();
        if (!journal.operation().aborting()) {
            journal.append(new JournalRecord.AbortBegun(operator, clock.millis()));
        }
        Map<String, CtlException> unreachable = new LinkedHashMap<>();
        for (int number = procedure.steps().size(); number >= 1; number--) {
            Step step = procedure.steps().get(number - 1);
            Optional<String> node = step.soleNode();
            if (!needsUndo(number) || node.filter(unreachable::containsKey).isPresent()) {
                continue;
            }
            if (stopRequested.getAsBoolean()) {
                return ExecutionOutcome.STOPPED;
            }
            if (node.isEmpty() && !unreachable.isEmpty()) {
                rollBackWithout(number, step, unreachable.keySet());
                break;
            }
            try {
                rollBack(number, step);
            } catch (CtlException e) {
                if (node.isEmpty() || e.exitCode() != ExitCode.UNREACHABLE) {
                    throw e;
                }
                unreachable.put(node.get(), e);
            }
        }
        if (!unreachable.isEmpty()) {
            throw unreachable.values().iterator().next();
        }
        journal.append(new JournalRecord.Ended(OperationOutcome.ABORTED, null, clock.millis()));
        return ExecutionOutcome.ENDED;
    }

    private boolean needsUndo(int number) {
        StepState state = journal.operation().steps().get(number - 1);
        boolean open = state.progress() != StepPhase.UNDONE && state.progress() != StepPhase.NOT_UNDONE;
        return state.isToBeUndone() || open && procedure.steps().get(number - 1).hasPriorEffect();
    }

    private void rollBack(int number, Step step) throws IOException {
        permit.require(number, step);
        ProgressListener progress = listener.started(number, "roll back: " + step.description());
        UndoResult result;
        try {
            result = step.undo(progress);
        } catch (IOException | RuntimeException e) {
            recordFailure(number, e);
            listener.failed(number, "roll back: " + step.description());
            throw e;
        }
        Optional<String> remark = result.remark();
        journal.append(new JournalRecord.Undone(number, result.undone(), remark.orElse(null), clock.millis()));
        listener.undone(number, step.description(), result);
    }

    /** Journals nothing, because the step must still be undone. */
    private void rollBackWithout(int number, Step step, Set<String> unreachable) throws IOException {
        permit.require(number, step);
        if (step.undoWithout(unreachable)) {
            listener.done(number, "roll back, except on " + String.join(", ", unreachable) + ": " + step.description());
        }
    }

    private void recordFailure(int number, Exception e) throws JournalWriteException {
        ExitCode code = e instanceof CtlException known ? known.exitCode() : ExitCode.FAILURE;
        String error = ErrorMessages.of(e);
        try {
            journal.append(new JournalRecord.Failed(number, error, code.value(), clock.millis()));
        } catch (JournalWriteException writeFailure) {
            writeFailure.addSuppressed(e);
            throw writeFailure;
        }
    }
}
