package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;

/** The empty system record that the first nested transaction creates. Its presence means format version 5. */
public final class NestingRecord {
    public static final Bytes KEY = Bytes.utf8("nesting");

    static final StoredValue VALUE = new StoredValue(0, Bytes.EMPTY);

    private NestingRecord() {}

    public static boolean existsIn(KeySpaceReader state) {
        return state.get(KeyNamespace.SYSTEM, KEY) != null;
    }
}
