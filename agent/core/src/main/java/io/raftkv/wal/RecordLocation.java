package io.raftkv.wal;

/** The location of an entry's record in a segment. */
record RecordLocation(Segment segment, long offset, int recordBytes) {}
