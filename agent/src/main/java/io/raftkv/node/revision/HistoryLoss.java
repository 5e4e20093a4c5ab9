package io.raftkv.node.revision;

import io.raftkv.statemachine.HistoryLossCause;
import java.util.Optional;

/**
 * A loss of the revision history on all nodes.
 *
 * @param member the member whose compaction needs the history to be pruned
 */
public record HistoryLoss(HistoryLossCause cause, Optional<String> member) {
    public HistoryLoss(HistoryLossCause cause) {
        this(cause, Optional.empty());
    }
}
