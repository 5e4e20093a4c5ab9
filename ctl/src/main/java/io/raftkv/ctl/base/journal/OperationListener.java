package io.raftkv.ctl.base.journal;

/** Receives an operation's progress events after they have been journaled. Steps are numbered from 1. */
public interface OperationListener {
    OperationListener NONE = new OperationListener() {};

    /** Called before checking whether the step is already done, which can be slow on a remote host. */
    default void checking(int step, String name) {}

    /** Called when an action or undo begins. */
    default ProgressListener started(int step, String name) {
        return ProgressListener.NONE;
    }

    default void done(int step, String name) {}

    /** Called if the postcondition held without any action. */
    default void alreadyDone(int step, String name) {}

    default void failed(int step, String name) {}

    default void undone(int step, String name, UndoResult result) {}
}
