package io.raftkv.ctl.base.journal;

/** A step that only waits for its postcondition and has nothing to undo. */
public interface WaitStep extends Step {
    @Override
    default UndoResult undo(ProgressListener listener) {
        return UndoResult.UNDONE;
    }
}
