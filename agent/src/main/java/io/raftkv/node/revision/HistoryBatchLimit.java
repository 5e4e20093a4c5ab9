package io.raftkv.node.revision;

import io.raftkv.command.Command;
import io.raftkv.command.CommandCodec;
import io.raftkv.raft.BatchLimit;
import io.raftkv.statemachine.HistoryGrowth;
import io.raftkv.statemachine.KeySpaceException;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Ends a group commit before it replaces so much data that the revision history would be erased. A command can also replace
 * values that are not stored yet, so all unapplied writes count toward the limit.
 *
 * @param isCaughtUp whether this node leads and has applied the entries of earlier terms, whose sizes are unknown
 */
public record HistoryBatchLimit(KeySpaceReader state, BooleanSupplier isEnabled, BooleanSupplier isCaughtUp)
        implements BatchLimit {
    @Override
    public int commandsMax(List<Command> commands, long unappliedBytes) {
        if (commands.size() == 1 || !isEnabled.getAsBoolean()) {
            return commands.size();
        }
        try {
            return isCaughtUp.getAsBoolean() ? Math.max(1, countFitting(commands, unappliedBytes)) : 1;
        } catch (KeySpaceException | IllegalStateException failedOrClosed) {
            return 1; // the apply thread reads the same keys, and reports a storage failure
        }
    }

    private int countFitting(List<Command> commands, long unappliedBytes) {
        HistoryGrowth growth = new HistoryGrowth(state);
        long bytes = unappliedBytes;
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i);
            bytes += CommandCodec.sizeBytes(command) + command.loadedBytesMax() + growth.of(command);
            if (bytes > HistoryGrowth.BATCH_BYTES_MAX) {
                return i;
            }
        }
        return commands.size();
    }
}
