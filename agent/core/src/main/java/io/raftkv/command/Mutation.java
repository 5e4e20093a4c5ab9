package io.raftkv.command;

import io.raftkv.util.Check;
import java.util.List;

/** One change to one key. */
public sealed interface Mutation {
    Bytes key();

    /** Whether one of these puts a key with a lifetime. */
    static boolean anyTimed(List<Mutation> mutations) {
        for (Mutation mutation : mutations) {
            if (mutation instanceof Put put && put.lifetime() != null) {
                return true;
            }
        }
        return false;
    }

    /**
     * Sets a key, whether or not it exists.
     *
     * @param lifetime {@code null} for a key that stays, whatever its earlier value was meant to do
     */
    record Put(Bytes key, Bytes value, ExpiryPolicy lifetime) implements Mutation {
        public Put {
            Check.argument(!key.isEmpty(), "a key must not be empty");
        }

        public Put(Bytes key, Bytes value) {
            this(key, value, null);
        }
    }

    /** Removes a key; removing an absent one changes nothing and is no error. */
    record Delete(Bytes key) implements Mutation {
        public Delete {
            Check.argument(!key.isEmpty(), "a key must not be empty");
        }
    }
}
