package io.raftkv.command;

import io.raftkv.util.Check;

/**
 * One step of a {@link Command.Transaction}. Fields that the type does not use are ignored.
 *
 * @param flags an unsigned number that is stored with the value
 * @param revision the revision that the key is expected to have
 * @param session a session ID, or {@link #NO_SESSION}
 */
public record TransactionStep(StepType type, Bytes key, Bytes value, long flags, long revision, long session) {
    /** An ID that no session has. */
    public static final long NO_SESSION = 0;

    public TransactionStep {
        Check.argument(type.coversPrefix() || !key.isEmpty(), "a key must not be empty");
    }

    public TransactionStep withoutSession() {
        return new TransactionStep(type, key, value, flags, revision, NO_SESSION);
    }
}
