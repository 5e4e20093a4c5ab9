package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.Command;
import io.raftkv.command.Condition;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.Mutation;
import io.raftkv.command.RangeOperation;
import io.raftkv.command.RangeStep;
import io.raftkv.command.TransactionStep;
import java.util.ArrayList;
import java.util.List;

/**
 * Predicts how many bytes a command adds to the revision history, which copies every replaced value. A log entry that adds
 * more than {@link PendingHistory#ENTRY_BYTES_MAX} erases the history, so batches must be cut before they are proposed.
 */
public record HistoryGrowth(KeySpaceReader state) {
    /** The limit for a batch. The margin covers keys that are written between the prediction and the batch. */
    public static final long BATCH_BYTES_MAX = PendingHistory.ENTRY_BYTES_MAX / 4 * 3;

    /** The prediction for a command that must have its own log entry. */
    public static final long UNBOUNDED = BATCH_BYTES_MAX + 1;

    /** Returns an upper bound for this state, or any number above {@link #BATCH_BYTES_MAX} if the bound is higher. */
    public long of(Command command) {
        if (command instanceof Command.Write write && write.space() == KeyNamespace.DATA) {
            return ofKeys(write.mutations().stream().map(Mutation::key).toList());
        }
        if (command instanceof Command.RangeTransaction transaction) {
            return Math.max(ofBranch(transaction.success()), ofBranch(transaction.failure()));
        }
        if (command instanceof Command.Transaction transaction) {
            return ofSteps(transaction.steps().stream()
                    .filter(step -> step.type().writes())
                    .toList());
        }
        if (command instanceof Command.Expire expire) {
            return ofKeys(expire.keys().stream().map(Condition::key).toList());
        }
        return command instanceof Command.EndSession end ? ofSession(end.id()) : 0;
    }

    /** Returns the growth from overwriting or deleting a client key. */
    public long ofKey(Bytes key) {
        StoredValue current = state.get(KeyNamespace.DATA, key);
        return ChangeRecord.sizeBytes(key, current == null ? 0 : current.value().length());
    }

    private long ofKeys(List<Bytes> keys) {
        long bytes = 0;
        for (int i = 0; i < keys.size() && bytes <= BATCH_BYTES_MAX; i++) {
            bytes += ofKey(keys.get(i));
        }
        return bytes;
    }

    private long ofBranch(List<RangeStep> branch) {
        List<KeyRange> written = branch.stream()
                .flatMap(step -> step.operations().stream())
                .filter(RangeOperation::writes)
                .map(RangeOperation::range)
                .toList();
        return written.stream().allMatch(KeyRange::isSingleKey)
                ? ofKeys(written.stream().map(KeyRange::start).toList())
                : UNBOUNDED;
    }

    private long ofSteps(List<TransactionStep> writes) {
        return writes.stream().anyMatch(step -> step.type().coversPrefix())
                ? UNBOUNDED
                : ofKeys(writes.stream().map(TransactionStep::key).toList());
    }

    /** If a session ends in several steps, each step's keys depend on the steps that have not been applied yet. */
    private long ofSession(long id) {
        if (SessionRecord.readActive(state, id).isEmpty()) {
            return UNBOUNDED;
        }
        List<Bytes> keys = new ArrayList<>();
        state.scan(
                KeyNamespace.SYSTEM,
                KeyExpiry.withSession(id).indexRange(),
                false,
                (entry, value) ->
                        keys.add(ExpiryKind.SESSION.keyOf(entry)) && keys.size() <= Command.EndSession.KEYS_MAX);
        return keys.size() > Command.EndSession.KEYS_MAX ? UNBOUNDED : ofKeys(keys);
    }
}
