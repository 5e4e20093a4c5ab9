package io.raftkv.ctl.feature.restore;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import java.io.IOException;
import java.util.List;

/**
 * Stops all nodes, so that two epochs never run at the same time.
 *
 * @param ran the nodes that were running before the operation
 * @param early whether they were stopped before the operation began, so that a rollback must always start them
 * @param over tests whether a later step is complete, which implies that this step is, even if nodes are running
 * @param before the last action to perform while the nodes are running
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
