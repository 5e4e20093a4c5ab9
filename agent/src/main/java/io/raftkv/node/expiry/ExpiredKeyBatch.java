package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import io.raftkv.command.Condition.RevisionIs;
import io.raftkv.statemachine.ExpiryKind;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.StoredValue;
import java.util.ArrayList;
import java.util.List;

/** The expired keys to delete in one command. */
final class ExpiredKeyBatch {
    private static final int KEYS_MAX = 1000;
    private static final int BYTES_MAX = 256 << 10;

    private final List<RevisionIs> keys = new ArrayList<>();
    Bytes firstEntry;
    private int bytes;

    List<RevisionIs> keys() {
        return keys;
    }

    boolean isFull() {
        return keys.size() >= KEYS_MAX || bytes >= BYTES_MAX;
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
        keys.add(new RevisionIs(ExpiryKind.DEADLINE.keyOf(entry), value.revision()));
        bytes += entry.length();
        return !isFull();
    }
}
