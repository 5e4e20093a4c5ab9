package io.raftkv.offline;

/** Identifies a log entry across epochs. A term and an index identify an entry only within one epoch. */
record EpochLogPosition(long epoch, long term, long index) {}
