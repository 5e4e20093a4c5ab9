package io.raftkv.ctl.feature.kv;

/** The log position up to which key history has been read. */
record KeyHistoryPosition(long epoch, long index, long stampMillis) {}
