package io.raftkv.node;

import java.util.List;

/**
 * One consistent page, in the order asked for.
 *
 * @param revision of the state that it shows
 */
public record ListPage(List<ListItem> items, boolean hasMore, long revision) {}
