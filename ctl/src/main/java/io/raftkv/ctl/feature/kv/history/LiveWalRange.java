package io.raftkv.ctl.feature.kv.history;

/**
 * The extent of the WAL that a live node retains.
 *
 * @param firstIndex the index of the first entry
 */
record LiveWalRange(long epoch, long firstIndex, long sizeBytes) {}
