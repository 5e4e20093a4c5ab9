package io.raftkv.node;

import java.util.List;

/**
 * A consistent page of keys in the requested order.
 *
 * @param revision the revision of the state that was read
 */
public record ListPage(List<ListItem> items, boolean hasMore, long revision) {}
