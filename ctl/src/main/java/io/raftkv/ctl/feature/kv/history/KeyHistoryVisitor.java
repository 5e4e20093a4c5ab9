package io.raftkv.ctl.feature.kv.history;

import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Receives a key history from {@link KeyHistoryReader}, oldest change first. */
interface KeyHistoryVisitor {
    /** Receives a log before its changes, and before any gap that precedes the log. */
    default ReplayRequest visit(UnpackedLog log) throws IOException {
        return ReplayRequest.CHANGES;
    }

    /**
     * Decides after each log whether the remaining logs can stay unread.
     *
     * @param restIsContiguous tests whether the catalog and a node's WAL continue to the present without a gap
     */
    default boolean tryFinish(BooleanSupplier restIsContiguous) {
        return false;
    }

    void add(KeyHistoryGap gap);

    /**
     * @param line an output line of {@code offline history}
     * @param unseen the period in which the change happened, if only its result is known
     * @param previousEnd the end of the previous log, which precedes such a change
     */
    void add(String line, KeyHistoryGap unseen, long epoch, Optional<KeyHistoryPosition> previousEnd);
}
