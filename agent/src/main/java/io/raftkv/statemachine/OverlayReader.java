package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.StateHeader;
import io.raftkv.util.Check;
import java.util.Iterator;
import java.util.Map;

/** Reads the keys of a state as if pending changes were committed. The header and local values ignore the changes. */
public record OverlayReader(KeySpaceReader base, ChangeSet pending) implements KeySpaceReader {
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

    /** Scans in ascending order only. The visitor must not modify the pending changes. */
    @Override
    public void scan(KeyNamespace namespace, KeyRange range, boolean reverse, ScanVisitor visitor) {
        Check.argument(!reverse, "pending changes cannot be scanned in reverse");
        Merge merge = new Merge(pending.putsIn(namespace, range), visitor);
        base.scan(
                namespace,
                range,
                false,
                (key, value) ->
                        merge.visitPutsBefore(key) && (pending.contains(namespace, key) || merge.visit(key, value)));
        merge.visitPutsBefore(null);
    }

    private static final class Merge {
        private final Iterator<Map.Entry<SpaceKey, StoredValue>> puts;
        private final ScanVisitor visitor;
        private Map.Entry<SpaceKey, StoredValue> next;
        private boolean wantsMore = true;

        Merge(Iterator<Map.Entry<SpaceKey, StoredValue>> puts, ScanVisitor visitor) {
            this.puts = puts;
            this.visitor = visitor;
            advance();
        }

        /** @param limit {@code null} to visit all remaining puts */
        boolean visitPutsBefore(Bytes limit) {
            while (wantsMore
                    && next != null
                    && (limit == null || next.getKey().key().compareTo(limit) < 0)) {
                visit(next.getKey().key(), next.getValue());
                advance();
            }
            return wantsMore;
        }

        boolean visit(Bytes key, StoredValue value) {
            wantsMore = visitor.visit(key, value);
            return wantsMore;
        }

        private void advance() {
            next = puts.hasNext() ? puts.next() : null;
        }
    }
}
