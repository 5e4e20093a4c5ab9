package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import io.raftkv.command.Condition.RevisionIs;
import io.raftkv.statemachine.ExpiryKind;
import io.raftkv.statemachine.HistoryGrowth;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The expired keys to delete in one command. */
final class ExpiredKeyBatch {
    private static final int KEYS_MAX = 1000;
    private static final int BYTES_MAX = 256 << 10;

    private final List<RevisionIs> keys = new ArrayList<>();
    Bytes firstEntry;
    private int bytes;
    private final ToLongFunction<Bytes> historyGrowth;
    private long historyBytes;

    /** @param historyGrowth returns the bytes that a key's deletion adds to the revision history */
    ExpiredKeyBatch(ToLongFunction<Bytes> historyGrowth) {
        this.historyGrowth = historyGrowth;
    }

    List<RevisionIs> keys() {
        return keys;
    }

    boolean isFull() {
        return keys.size() >= KEYS_MAX || bytes >= BYTES_MAX || historyBytes >= HistoryGrowth.BATCH_BYTES_MAX;
    }

    /** Returns how long ago the batch's first key expired. */
    long overdueMillis(long nowMillis) {
        return firstEntry == null
                ? 0
                : nowMillis
                        - KeyExpiry.fromIndexKey(ExpiryKind.DEADLINE, firstEntry)
                                .number();
    }

    boolean add(Bytes entry, StoredValue value) {
        firstEntry = firstEntry == null ? entry : firstEntry;
        Bytes key = ExpiryKind.DEADLINE.keyOf(entry);
        keys.add(new RevisionIs(key, value.revision()));
        // The history always records an entry's last change, so the last key may exceed the limit.
        historyBytes += historyGrowth.applyAsLong(key);
        bytes += entry.length();
        return !isFull();
    }
}
