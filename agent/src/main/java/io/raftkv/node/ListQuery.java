package io.raftkv.node;

import io.raftkv.command.KeyRange;

/**
 * The parameters of a key listing.
 *
 * @param limit the maximum number of keys
 * @param values whether to include values
 * @param bytesMax the size beyond which the page ends, so that a page of large values fits in memory
 */
public record ListQuery(KeyRange range, boolean reverse, int limit, boolean values, long bytesMax) {}
