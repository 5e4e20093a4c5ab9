package io.raftkv.statemachine;

import io.raftkv.command.Bytes;
import io.raftkv.command.KeyNamespace;
import io.raftkv.command.KeyRange;

/**
 * The system records that hold the revision of each key's last deletion. Without them, the revision of a prefix would
 * fall when its newest key is deleted, and would not rise when an older key is deleted.
 */
public final class Tombstones {
    private static final Bytes PREFIX = Bytes.utf8("gone/");
    public static final KeyRange ALL = KeyRange.prefix(PREFIX);

    private Tombstones() {}

    static Bytes recordKey(Bytes key) {
        return PREFIX.concat(key);
    }

    /** Returns the revision of the key's last deletion, or 0 if there is no tombstone. */
    public static long lastDeletion(KeySpaceReader state, Bytes key) {
        StoredValue tombstone = state.get(KeyNamespace.SYSTEM, recordKey(key));
        return tombstone == null ? 0 : tombstone.revision();
    }

    /** Returns the revision of the last deletion below the prefix, or 0 if there is no tombstone. */
    public static long lastDeletionBelow(KeySpaceReader state, Bytes prefix) {
        return state.maxRevision(KeyNamespace.SYSTEM, KeyRange.prefix(recordKey(prefix)));
    }
}
