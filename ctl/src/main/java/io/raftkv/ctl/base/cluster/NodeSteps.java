package io.raftkv.ctl.base.cluster;

import io.raftkv.ctl.base.journal.UndoResult;
import java.nio.file.Path;
import java.util.Optional;

/** Shared support for steps that several procedures use. */
public final class NodeSteps {
    private NodeSteps() {}

    /** @param kept the location of data that an agent wrote and that the undo had to move away */
    public static UndoResult undone(Optional<Path> kept) {
        return kept.map(path -> UndoResult.undone("data written since this step is kept in " + path))
                .orElse(UndoResult.UNDONE);
    }
}
