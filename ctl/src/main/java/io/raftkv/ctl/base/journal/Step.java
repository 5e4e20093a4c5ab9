package io.raftkv.ctl.base.journal;

import java.io.IOException;

/**
 * One step of a procedure. It may be carried out more than once, by different processes, and anything may happen in
 * between. So what decides whether it is done is its proof, never a record of it.
 */
public interface Step {
    /**
     * A line of the plan, the same whenever the procedure is built from the same parameters. Journals keep it, and an
     * operation resumes only where all names are as it began: a name that was released is never reworded.
     */
    String name();

    /**
     * The proof: whether the effect of the action is there, whoever brought it about. It stays true while later steps
     * of the procedure are carried out. A step whose proof holds is not carried out.
     *
     * @throws IOException or {@link io.raftkv.ctl.base.output.CtlException} when it cannot be told; the step is then
     *     neither repeated nor taken as done
     */
    boolean isComplete() throws IOException;

    /**
     * The precondition, looked at before the action; nothing is changed here.
     *
     * @throws io.raftkv.ctl.base.output.CtlException when the action must not be tried
     */
    default void requireReady() throws IOException {}

    /**
     * Whether part of the effect already existed before the operation began: then a rollback always includes this step.
     */
    default boolean hasPriorEffect() {
        return false;
    }

    /** Called only when the proof does not hold. May find what an earlier, interrupted action left. */
    void execute(ProgressListener listener) throws IOException;

    /**
     * Takes the effect back, of an action that may also have been interrupted or not have begun. May itself be
     * interrupted and repeated.
     *
     * @return how it ended, when nothing went wrong
     * @throws IOException or {@link io.raftkv.ctl.base.output.CtlException} when it could not be taken back now; nothing
     *     that came before this step is touched then
     */
    UndoResult undo(ProgressListener listener) throws IOException;
}
