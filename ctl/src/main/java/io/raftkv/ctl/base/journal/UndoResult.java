package io.raftkv.ctl.base.journal;

import java.util.Optional;

/**
 * The result of undoing a step.
 *
 * @param undone whether the state before the step was restored
 * @param remark information for the operator, such as where data was kept, or the reason that the step was not undone
 */
public record UndoResult(boolean undone, Optional<String> remark) {
    public static final UndoResult UNDONE = new UndoResult(true, Optional.empty());

    /** @param remark describes the data that was kept and its location */
    public static UndoResult undone(String remark) {
        return new UndoResult(true, Optional.of(remark));
    }

    /** Returns the result for an irreversible step. Earlier steps are still rolled back. */
    public static UndoResult impossible(String reason) {
        return new UndoResult(false, Optional.of(reason));
    }
}
