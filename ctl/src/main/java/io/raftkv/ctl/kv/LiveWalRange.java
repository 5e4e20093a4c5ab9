package io.raftkv.ctl.kv;

/** @param firstIndex of its first entry */
record LiveWalRange(long epoch, long firstIndex, long sizeBytes) {}
