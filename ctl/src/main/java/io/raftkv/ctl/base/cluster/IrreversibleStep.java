package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import java.io.IOException;

/** Wraps a step that cannot be rolled back. */
public record IrreversibleStep(Step step, String reason) implements Step {
    @Override
    public String description() {
        return step.description();
    }

    @Override
    public String name() {
        return step.name();
    }

    @Override
    public boolean isComplete() throws IOException {
        return step.isComplete();
    }

    @Override
    public void requireReady() throws IOException {
        step.requireReady();
    }

    @Override
    public void execute(ProgressListener listener) throws IOException {
        step.execute(listener);
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        return UndoResult.impossible(reason);
    }
}
