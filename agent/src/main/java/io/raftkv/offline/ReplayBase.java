package io.raftkv.offline;

import io.raftkv.snapshot.PublishedSnapshot;
import java.util.Optional;

/** The starting point for rebuilding a state: a snapshot, or the empty state at index 0. */
record ReplayBase(long index, Optional<PublishedSnapshot> snapshot) {}
