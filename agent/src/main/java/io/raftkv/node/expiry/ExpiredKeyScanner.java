package io.raftkv.node.expiry;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.statemachine.ExpiryKind;
import io.raftkv.statemachine.HistoryGrowth;
import io.raftkv.statemachine.KeyExpiry;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Finds expired keys in the deadline index. It keeps a low-water mark for the start of the index, because the store is
 * slow to skip deleted entries.
 *
 * <p>A search clears the mark and sets it again afterward. A concurrently applied entry also sets it, and the lower
 * value wins. As a result, no entry is missed and the apply thread never waits for a search.
 */
final class ExpiredKeyScanner {
    static final KeyRange INDEX = ExpiryKind.DEADLINE.index();

    private final KeySpaceReader state;
    /** A lower bound of all index entries, or {@code null} if there are none. */
    private Bytes mark;

    ExpiredKeyScanner(KeySpaceReader state) {
        this.state = state;
    }

    /** Lowers the mark to include a possible entry. */
    synchronized void mark(Bytes entry) {
        if (mark == null || entry.compareTo(mark) < 0) {
            mark = entry;
        }
    }

    /** Returns false only if no key has a deadline. */
    synchronized boolean mayHaveDeadlines() {
        return mark != null;
    }

    /** Returns as many expired keys as fit in one command, earliest first. */
    ExpiredKeyBatch earliest(long nowMillis, boolean hasHistory) {
        Bytes upperBound = KeyExpiry.atDeadline(nowMillis + 1).indexKey(Bytes.EMPTY);
        ExpiredKeyBatch expiredKeyBatch = new ExpiredKeyBatch(hasHistory ? new HistoryGrowth(state)::ofKey : key -> 0);
        search(from -> {
            if (from.compareTo(upperBound) >= 0) {
                return from;
            }
            state.scan(KeyNamespace.SYSTEM, new KeyRange(from, upperBound), false, expiredKeyBatch::add);
            // Do not advance past these keys until a search finds them deleted, because their command may fail.
            return expiredKeyBatch.firstEntry == null ? upperBound : expiredKeyBatch.firstEntry;
        });
        return expiredKeyBatch;
    }

    /** Scans for any key with a deadline, however far in the future. */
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

    /** @param search maps the current mark to its new position */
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
