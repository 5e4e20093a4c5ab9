package io.raftkv.offline;

/** An entry as Raft identifies it; within one epoch a term and an index have one content. */
record EpochLogPosition(long epoch, long term, long index) {}
