package io.raftkv.ctl.feature.kv;

import java.io.IOException;
import java.util.Optional;

/** Receives a key history from {@link KeyHistoryReader}, oldest change first. */
interface KeyHistoryVisitor {
    /**
     * Receives a log before its changes, and before any gap that precedes the log.
     *
     * @return false to stop reading
     */
    default boolean visit(UnpackedLog log) throws IOException {
        return true;
    }

    void add(KeyHistoryGap gap);

    /**
     * @param line an output line of {@code offline history}
     * @param unseen the period in which the change happened, if only its result is known
     * @param previousEnd the end of the previous log, which precedes such a change
     */
    void add(String line, KeyHistoryGap unseen, long epoch, Optional<KeyHistoryPosition> previousEnd);
}
