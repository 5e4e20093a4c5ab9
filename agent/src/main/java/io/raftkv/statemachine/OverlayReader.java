package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;
import io.raftkv.command.StateHeader;
import java.util.Comparator;
import java.util.Iterator;
import java.util.function.Function;

/** Reads the keys of a state as if pending changes were committed. The header and local values ignore the changes. */
public record OverlayReader(KeySpaceReader base, KeyOverlay pending) implements KeySpaceReader {
    @Override
    public StoredValue get(KeyNamespace namespace, Bytes key) {
        return pending.contains(namespace, key) ? pending.get(namespace, key) : base.get(namespace, key);
    }

    @Override
    public StateHeader header() {
        return base.header();
    }

    @Override
    public Bytes local(String name) {
        return base.local(name);
    }

    /** The visitor must not modify the pending changes. */
    @Override
    public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        if (range.isEmpty()) {
            return;
        }
        Merge merge = new Merge(
                pending.keysIn(namespace, range, reverse), key -> pending.get(namespace, key), reverse, visitor);
        base.scan(
                namespace,
                range,
                reverse,
                (key, value) -> merge.visitChangesBefore(key) && (key.equals(merge.next) || merge.visit(key, value)));
        merge.visitChangesBefore(null);
    }

    private static final class Merge {
        private final Iterator<Bytes> changedKeys;
        private final Function<Bytes, StoredValue> changedValue;
        private final Comparator<Bytes> order;
        private final ScanVisitor visitor;
        private Bytes next;
        private boolean wantsMore = true;

        Merge(
                Iterator<Bytes> changedKeys,
                Function<Bytes, StoredValue> changedValue,
                boolean reverse,
                ScanVisitor visitor) {
            this.changedKeys = changedKeys;
            this.changedValue = changedValue;
            this.order = reverse ? Comparator.reverseOrder() : Comparator.naturalOrder();
            this.visitor = visitor;
            advance();
        }

        /** @param limit {@code null} to visit all remaining changes */
        boolean visitChangesBefore(Bytes limit) {
            while (wantsMore && next != null && (limit == null || order.compare(next, limit) < 0)) {
                visit(next, changedValue.apply(next));
                advance();
            }
            return wantsMore;
        }

        boolean visit(Bytes key, StoredValue value) {
            wantsMore = value == null || visitor.visit(key, value);
            return wantsMore;
        }

        private void advance() {
            next = changedKeys.hasNext() ? changedKeys.next() : null;
        }
    }
}
