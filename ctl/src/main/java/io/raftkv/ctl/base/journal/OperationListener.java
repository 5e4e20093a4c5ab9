package io.raftkv.ctl.base.journal;

/** Hears how an operation goes, after the journal has it. Steps count from 1. */
public interface OperationListener {
    OperationListener NONE = new OperationListener() {};

    /** Whether the step is done already is being asked, which can take a while on a host. */
    default void checking(int step, String name) {}

    /** An action, or an undo, begins. */
    default ProgressListener started(int step, String name) {
        return ProgressListener.NONE;
    }

    default void done(int step, String name) {}

    /** The proof held before anything was done. */
    default void alreadyDone(int step, String name) {}

    default void failed(int step, String name) {}

    default void undone(int step, String name, UndoResult result) {}
}
