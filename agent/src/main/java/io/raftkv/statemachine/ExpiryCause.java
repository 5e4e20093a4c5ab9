package io.raftkv.statemachine;

/** Why a key was removed that no client deleted. */
public enum ExpiryCause {
    /** Its time to live was over. */
    EXPIRED,
    /** Its session ended. */
    SESSION
}
