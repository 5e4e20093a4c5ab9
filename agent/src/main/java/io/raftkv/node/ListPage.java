package io.raftkv.node;

import io.raftkv.command.KeyNamespace;
import io.raftkv.statemachine.KeySpaceReader;
import java.util.ArrayList;
import java.util.List;

/**
 * A consistent page of keys in the requested order.
 *
 * @param revision the revision of the state that was read
 */
public record ListPage(List<ListItem> items, boolean hasMore, long revision) {

    /** Reads a page from a view of the state at that revision. */
    public static ListPage read(KeySpaceReader view, long revision, ListQuery query) {
        List<ListItem> items = new ArrayList<>();
        boolean[] hasMore = new boolean[1];
        long[] bytes = new long[1];
        view.scan(KeyNamespace.DATA, query.range(), query.reverse(), (key, value) -> {
            if (items.size() == query.limit() || bytes[0] > query.bytesMax()) {
                hasMore[0] = true;
                return false;
            }
            items.add(new ListItem(
                    key, value.revision(), query.values() ? value.value() : null, value.expiry(), value.flags()));
            bytes[0] += key.length() + (query.values() ? value.value().length() : 0);
            return true;
        });
        return new ListPage(items, hasMore[0], revision);
    }
}
