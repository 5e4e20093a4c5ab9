package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.journal.UndoResult;
import java.nio.file.Path;
import java.util.Optional;

/** Steps that many procedures have. */
public final class NodeSteps {
    private NodeSteps() {}

    /** @param kept where data is that an agent wrote, and that was in the way of an undo */
    public static UndoResult undone(Optional<Path> kept) {
        return kept.map(path -> UndoResult.undone("data written since this step is kept in " + path))
                .orElse(UndoResult.UNDONE);
    }
}
