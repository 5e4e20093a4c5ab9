package io.raftkv.ctl.feature.kv;

/** @param firstIndex of its first entry */
record LiveWalRange(long epoch, long firstIndex, long sizeBytes) {}
