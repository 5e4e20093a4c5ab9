package io.raftkv.node;

import io.raftkv.statemachine.KeyRange;

/**
 * Which keys to list.
 *
 * @param limit at most this many keys
 * @param values are left out of the page unless asked for
 * @param bytesMax stop once the page has more bytes than this, because a page of large values must fit into memory
 */
public record ListQuery(KeyRange range, boolean reverse, int limit, boolean values, long bytesMax) {}
