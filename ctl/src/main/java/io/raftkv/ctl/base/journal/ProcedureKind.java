package io.raftkv.ctl.base.journal;

import java.io.IOException;

/** Rebuilds the steps of one kind of procedure from a journal. */
public interface ProcedureKind {
    String name();

    /**
     * Rebuilds the procedure of an operation that an earlier process began, without side effects.
     *
     * @throws io.raftkv.ctl.base.output.CtlException if the operation's target no longer exists
     */
    Procedure rebuild(Operation operation) throws IOException;

    /**
     * Removes state that only the postcondition checks needed, after the operation has ended. Called again if an
     * earlier call may not have finished.
     */
    default void cleanUp(Operation ended) throws IOException {}
}
