package io.raftkv.command;

import io.raftkv.util.Check;
import java.util.List;

/** A put or delete of one key. */
public sealed interface Mutation {
    Bytes key();

    /** Returns whether any mutation puts a key with a TTL or session. */
    static boolean anyTimed(List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            if (mutation instanceof Put put && put.expiry() != null) {
                return true;
            }
        }
        return false;
    }

    static boolean anyFlagged(List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            if (mutation instanceof Put put && put.flags() != 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Sets a key, whether or not it exists.
     *
     * @param expiry {@code null} for a permanent key, which clears any previous TTL or session
     * @param flags an unsigned number that is stored with the value
     */
    record Put(Bytes key, Bytes value, ExpiryPolicy expiry, long flags) implements Mutation {
        public Put {
            Check.argument(!key.isEmpty(), "a key must not be empty");
        }

        public Put(Bytes key, Bytes value, ExpiryPolicy expiry) {
            this(key, value, expiry, 0);
        }

        public Put(Bytes key, Bytes value) {
            this(key, value, null);
        }
    }

    /** Deletes a key. Deleting an absent key has no effect and is not an error. */
    record Delete(Bytes key) implements Mutation {
        public Delete {
            Check.argument(!key.isEmpty(), "a key must not be empty");
        }
    }
}
