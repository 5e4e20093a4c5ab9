package io.raftkv.command;

import io.raftkv.util.Check;
import java.util.List;

/** One operation in a branch of a {@link Command.RangeTransaction}. */
public sealed interface RangeOperation extends RangeStep {
    KeyRange range();

    @Override
    default List<RangeOperation> operations() {
        return List.of(this);
    }

    default boolean writes() {
        return !(this instanceof Read);
    }

    /**
     * Counts a range's keys, and returns those that pass all filters. Keys that sort equally stay in key order.
     *
     * @param limit the maximum number of keys to return
     */
    record Read(
            KeyRange range,
            List<KeyComparison> filters,
            KeyField sortBy,
            boolean descending,
            long limit,
            boolean values)
            implements RangeOperation {
        public Read {
            filters = List.copyOf(filters);
            Check.argument(limit >= 0, "the limit is negative: %s", limit);
            Check.argument(
                    filters.stream().noneMatch(filter -> filter.field() == KeyField.VALUE),
                    "a read cannot filter by value");
        }

        public boolean selects(KeyEntry entry) {
            for (KeyComparison filter : filters) {
                if (!filter.holdsFor(entry)) {
                    return false;
                }
            }
            return true;
        }
    }

    /**
     * Sets a key. To keep its value or its expiry, the key must exist.
     *
     * @param session the session with which the key expires, or 0 for none
     */
    record Put(Bytes key, Bytes value, long session, boolean keepsValue, boolean keepsExpiry, boolean returnsPrevious)
            implements RangeOperation {
        public Put {
            Check.argument(!key.isEmpty(), "a key must not be empty");
        }

        @Override
        public KeyRange range() {
            return KeyRange.only(key);
        }
    }

    /** @param partial whether to stop at the transaction's limits instead of failing */
    record Delete(KeyRange range, boolean returnsPrevious, boolean partial) implements RangeOperation {}
}
