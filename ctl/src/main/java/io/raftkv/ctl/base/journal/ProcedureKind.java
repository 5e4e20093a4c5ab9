package io.raftkv.ctl.base.journal;

import java.io.IOException;

/** Knows how the steps of one kind of procedure are made from what a journal says. */
public interface ProcedureKind {
    String name();

    /**
     * Builds the procedure of an operation that an earlier process began. Changes nothing.
     *
     * @throws io.raftkv.ctl.base.output.CtlException when what it worked on is no longer there
     */
    Procedure rebuild(Operation operation) throws IOException;

    /**
     * Removes what only the proofs needed, once the operation has ended; called again if it may not have finished.
     */
    default void cleanUp(Operation ended) throws IOException {}
}
