package io.raftkv.ctl.feature.kv;

/** Up to where the history was read. */
record KeyHistoryPosition(long epoch, long index, long stampMillis) {}
