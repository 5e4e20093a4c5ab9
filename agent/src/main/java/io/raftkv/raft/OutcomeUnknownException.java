package io.raftkv.raft;

/** The proposal was made, but this node cannot say whether it was committed. Do not simply repeat it. */
public final class OutcomeUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(String message) {
        super(message);
    }
}
