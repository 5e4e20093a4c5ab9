package io.raftkv.ctl.feature.member;

import io.raftkv.ctl.base.journal.ProgressListener;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.UndoResult;
import java.io.IOException;

/** A step that removes a node from the cluster. Removal fences the node's data and cannot be rolled back. */
interface MemberRemovalStep extends Step {
    /** Returns whether the removal took effect. The cluster may have rejected it. */
    boolean isRemoved() throws IOException;

    @Override
    default UndoResult undo(ProgressListener listener) throws IOException {
        return isRemoved()
                ? UndoResult.impossible("the node was removed from the cluster, and its old data is fenced")
                : UndoResult.UNDONE;
    }
}
