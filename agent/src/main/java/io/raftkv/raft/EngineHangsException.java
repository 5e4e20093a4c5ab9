package io.raftkv.raft;

/**
 * Signals that engine threads are permanently blocked and the process must restart. The stack trace belongs to the
 * thread that the others are waiting for.
 */
public final class EngineHangsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public EngineHangsException(String message, StackTraceElement[] stackTrace) {
        super(message);
        setStackTrace(stackTrace);
    }
}
