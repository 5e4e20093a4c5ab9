package io.raftkv.statemachine;

import io.raftkv.command.Bytes;

/** Receives the keys of a scan. */
@FunctionalInterface
public interface ScanVisitor {
    /** Visits one key and returns whether to continue. */
    boolean visit(Bytes key, StoredValue value);
}
