package io.raftkv.ctl.base.journal;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Replaces a step's description, and keeps its journal name and behavior. */
record DescribedStep(Step step, String description) implements Step {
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
    public boolean hasPriorEffect() {
        return step.hasPriorEffect();
    }

    @Override
    public void execute(ProgressListener listener) throws IOException {
        step.execute(listener);
    }

    @Override
    public UndoResult undo(ProgressListener listener) throws IOException {
        return step.undo(listener);
    }

    @Override
    public Optional<String> soleNode() {
        return step.soleNode();
    }

    @Override
    public boolean undoWithout(Set<String> unreachable) {
        return step.undoWithout(unreachable);
    }
}
