package io.raftkv.offline;

import io.raftkv.snapshot.PublishedSnapshot;
import java.util.Optional;

/** What a state is rebuilt from: a snapshot, or nothing at index 0. */
record ReplayBase(long index, Optional<PublishedSnapshot> snapshot) {}
