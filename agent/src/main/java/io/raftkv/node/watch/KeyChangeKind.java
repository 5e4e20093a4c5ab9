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

    /**
     * Larger values are omitted, because they would evict many changes from the watch buffer. Clients read them
     * separately.
     */
    private static final int MAX_VALUE_BYTES = 64 << 10;

    static KeyChangeKind of(AppliedKeyChange appliedKeyChange) {
        return of(appliedKeyChange.value(), appliedKeyChange.cause());
    }

    /** @param value {@code null} for a deletion */
    static KeyChangeKind of(Bytes value, ExpiryCause cause) {
        if (cause != null) {
            return cause == ExpiryCause.EXPIRED ? EXPIRED : SESSION_ENDED;
        }
        return value == null ? DELETE : of(value);
    }

    static KeyChangeKind of(Bytes value) {
        return value.length() > MAX_VALUE_BYTES ? OMITTED : PUT;
    }

    public boolean isPut() {
        return this == PUT || this == OMITTED;
    }
}
