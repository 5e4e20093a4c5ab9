package io.raftkv.ctl.base.journal;

/** A step that only waits for its proof: it has nothing to take back. */
public interface WaitStep extends Step {
    @Override
    default UndoResult undo(ProgressListener listener) {
        return UndoResult.UNDONE;
    }
}
