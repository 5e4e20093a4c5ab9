package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.statemachine.ExpiryKind;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.KeyRange;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Finds the keys whose deadline is over, in the index of deadlines. It remembers where the index begins, because the store is
 * slow to skip entries that were deleted.
 *
 * <p>A search takes that mark away and sets it anew afterwards. An entry that is applied meanwhile sets it too, and the
 * earlier one stays. So no entry is missed, and the apply thread never waits for a search.
 */
final class ExpiredKeyScanner {
    static final KeyRange INDEX = ExpiryKind.DEADLINE.index();
    static final int KEYS_MAX = 1000;
    static final int BYTES_MAX = 256 << 10;

    private final KeySpaceReader state;
    /** No entry is before this; {@code null} if there is none at all. */
    private Bytes mark;

    ExpiredKeyScanner(KeySpaceReader state) {
        this.state = state;
    }

    /** There may be an entry here. */
    synchronized void mark(Bytes entry) {
        if (mark == null || entry.compareTo(mark) < 0) {
            mark = entry;
        }
    }

    /** False if there certainly is no key with a deadline. */
    synchronized boolean mayHaveDeadlines() {
        return mark != null;
    }

    /** As many as one command takes, the earliest first. */
    ExpiredKeyBatch earliest(long nowMillis) {
        Bytes upperBound = KeyExpiry.atDeadline(nowMillis + 1).indexKey(Bytes.EMPTY);
        ExpiredKeyBatch expiredKeyBatch = new ExpiredKeyBatch();
        search(from -> {
            if (from.compareTo(upperBound) >= 0) {
                return from;
            }
            state.scan(KeyNamespace.SYSTEM, new KeyRange(from, upperBound), false, expiredKeyBatch::add);
            // Those that were found stay marked until a search finds them gone: their command may fail.
            return expiredKeyBatch.firstEntry == null ? upperBound : expiredKeyBatch.firstEntry;
        });
        return expiredKeyBatch;
    }

    /** Looks whether any key has a deadline, however far away. */
    boolean hasDeadlines() {
        search(from -> {
            List<Bytes> earliest = new ArrayList<>(1);
            state.scan(
                    KeyNamespace.SYSTEM,
                    new KeyRange(from, INDEX.end()),
                    false,
                    (entry, value) -> !earliest.add(entry));
            return earliest.isEmpty() ? null : earliest.get(0);
        });
        return mayHaveDeadlines();
    }

    /** @param search from the mark to where it belongs now */
    private void search(UnaryOperator<Bytes> search) {
        Bytes next = takeMark();
        try {
            next = next == null ? null : search.apply(next);
        } finally {
            if (next != null) {
                mark(next);
            }
        }
    }

    private synchronized Bytes takeMark() {
        Bytes taken = mark;
        mark = null;
        return taken;
    }
}
