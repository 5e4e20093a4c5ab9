package io.raftkv.statemachine;

/** The reason why a key was removed without a client's delete. */
public enum ExpiryCause {
    /** The key's TTL ran out. */
    EXPIRED,
    /** The key's session ended. */
    SESSION
}
