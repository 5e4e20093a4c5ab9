package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import java.io.IOException;

/** Takes a node out of the cluster. From here on its old data is fenced, so there is no way back. */
interface MemberRemovalStep extends Step {
    /** Whether that has happened: the cluster may have refused it. */
    boolean isRemoved() throws IOException;

    @Override
    default UndoResult undo(ProgressListener listener) throws IOException {
        return isRemoved()
                ? UndoResult.impossible("the node was removed from the cluster, and its old data is fenced")
                : UndoResult.UNDONE;
    }
}
