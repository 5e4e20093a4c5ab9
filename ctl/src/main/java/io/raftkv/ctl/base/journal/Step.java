package io.raftkv.ctl.base.journal;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/**
 * One step of a procedure. A step may be executed more than once, by different processes, with arbitrary changes in
 * between. Completion is therefore determined by checking the step's postcondition, never by a journal record.
 */
public interface Step {
    /**
     * Returns the step's journal name, which is the same for the same parameters. Names are journaled, and an
     * operation resumes only if all names match, so a released name must never be reworded.
     */
    String name();

    /** Returns the text that plans, progress lines and errors show for this step. It can be reworded in any release. */
    default String description() {
        return name();
    }

    /** Wraps this step to give it a description. Use this for a step whose name is chosen by the caller. */
    default Step describedAs(String description) {
        return new DescribedStep(this, description);
    }

    /**
     * Checks the postcondition: whether the action's effect is present, regardless of what caused it. The postcondition
     * must remain true while later steps run. A step whose postcondition holds is skipped.
     *
     * @throws IOException or {@link io.raftkv.ctl.base.output.CtlException} if the result cannot be determined; the
     *     step is then neither repeated nor considered done
     */
    boolean isComplete() throws IOException;

    /**
     * Checks the precondition before the action, without side effects.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the action must not be attempted
     */
    default void requireReady() throws IOException {}

    /**
     * Returns whether part of the effect existed before the operation began, in which case a rollback always includes
     * this step.
     */
    default boolean hasPriorEffect() {
        return false;
    }

    /**
     * Performs the action. Called only if the postcondition does not hold. May encounter partial results of an earlier,
     * interrupted attempt.
     */
    void execute(ProgressListener listener) throws IOException;

    /**
     * Reverts the action, which may have been interrupted or never started. The undo may itself be interrupted and
     * repeated.
     *
     * @return the undo's result
     * @throws IOException or {@link io.raftkv.ctl.base.output.CtlException} if this attempt fails; earlier steps are
     *     then left untouched, except as {@link #soleNode} describes
     */
    UndoResult undo(ProgressListener listener) throws IOException;

    /**
     * Returns the node if this step changes only that node, and leaves it unable to serve. A rollback then continues
     * with the other nodes while that node's host is unreachable.
     */
    default Optional<String> soleNode() {
        return Optional.empty();
    }

    /**
     * Returns the other nodes to service when a rollback has to stop at this step. It must not touch the unreachable
     * nodes, whose later steps are not undone. {@link #undo} follows once their hosts are back.
     *
     * @return whether the step has such a partial undo
     */
    default boolean undoWithout(Set<String> unreachable) {
        return false;
    }
}
