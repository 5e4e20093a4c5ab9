package io.raftkv.node.watch;

import io.raftkv.command.Bytes;
import io.raftkv.statemachine.AppliedKeyChange;
import io.raftkv.statemachine.ExpiryCause;

/** The type of change that a watch event reports. */
public enum KeyChangeKind {
    PUT,
    /** A put whose value is too large to include. */
    OMITTED,
    DELETE,
    /** Deleted because its TTL expired. */
    EXPIRED,
    /** Deleted because its session ended. */
    SESSION_ENDED;

    static KeyChangeKind of(AppliedKeyChange appliedKeyChange) {
        if (appliedKeyChange.cause() != null) {
            return appliedKeyChange.cause() == ExpiryCause.EXPIRED ? EXPIRED : SESSION_ENDED;
        }
        return appliedKeyChange.value() == null ? DELETE : of(appliedKeyChange.value());
    }

    static KeyChangeKind of(Bytes value) {
        return value.length() > KeyChangeEvent.MAX_VALUE_BYTES ? OMITTED : PUT;
    }

    public boolean isPut() {
        return this == PUT || this == OMITTED;
    }
}
