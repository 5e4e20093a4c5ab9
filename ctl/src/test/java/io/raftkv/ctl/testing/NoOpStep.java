package io.raftkv.ctl.testing;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;

/** A step that does nothing, for tests that only read an operation journal. */
public record NoOpStep(String name) implements Step {
    @Override
    public boolean isComplete() {
        return false;
    }

    @Override
    public void execute(ProgressListener listener) {}

    @Override
    public UndoResult undo(ProgressListener listener) {
        return UndoResult.UNDONE;
    }
}
