package io.raftkv.raft;

/** Signals that a proposal was submitted but may or may not have been committed. A blind retry is unsafe. */
public final class OutcomeUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(String message) {
        super(message);
    }
}
