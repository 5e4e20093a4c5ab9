package io.raftkv.ctl.feature.restore;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import java.io.IOException;
import java.util.List;

/**
 * Stops all nodes, so that two epochs never run at the same time.
 *
 * @param ran those that ran before the operation
 * @param early whether they were stopped before it began, so that a rollback starts them in any case
 * @param over whether a later step was done: then this one was, too, whatever runs now
 * @param before the last thing to do while they run
 */
record StopAllNodesStep(
        String name,
        NodeGroup nodes,
        List<String> ran,
        boolean early,
        StopAllNodesStep.CompletionCheck over,
        Runnable before)
        implements Step {
    @FunctionalInterface
    interface CompletionCheck {
        boolean isComplete() throws IOException;
    }

    @Override
    public boolean isComplete() throws IOException {
        return over.isComplete() || nodes.areDown();
    }

    @Override
    public boolean hasPriorEffect() {
        return early && !ran.isEmpty();
    }

    @Override
    public void execute(ProgressListener listener) {
        before.run();
        nodes.stop();
    }

    @Override
    public UndoResult undo(ProgressListener listener) {
        nodes.start(ran);
        return UndoResult.UNDONE;
    }
}
