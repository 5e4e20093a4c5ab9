package io.raftkv.wal;

/** Where an entry lies. */
record RecordLocation(Segment segment, long offset, int recordBytes) {}
