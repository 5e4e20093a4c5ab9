package io.raftkv.statemachine;

import io.raftkv.command.Bytes;

/** Receives the keys of a scan. */
@FunctionalInterface
public interface ScanVisitor {
    /** @return whether to go on */
    boolean visit(Bytes key, StoredValue value);
}
