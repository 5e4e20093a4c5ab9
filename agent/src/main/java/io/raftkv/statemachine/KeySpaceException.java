package io.raftkv.statemachine;

/**
 * Signals that the key space's storage has failed. The node stops, because the state machine must never skip an entry.
 */
public final class KeySpaceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean outOfSpace;

    public KeySpaceException(String message, Throwable cause) {
        this(message, cause, false);
    }

    /**
     * Creates an exception.
     *
     * @param outOfSpace whether the only cause is a full disk
     */
    public KeySpaceException(String message, Throwable cause, boolean outOfSpace) {
        super(message, cause);
        this.outOfSpace = outOfSpace;
    }

    public boolean isOutOfSpace() {
        return outOfSpace;
    }
}
