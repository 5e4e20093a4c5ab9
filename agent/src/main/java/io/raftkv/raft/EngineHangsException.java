package io.raftkv.raft;

/**
 * Threads of this process wait for something that will never come. Only a new process helps. The stack trace is that of
 * the thread that the others wait for.
 */
public final class EngineHangsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public EngineHangsException(String message, StackTraceElement[] stackTrace) {
        super(message);
        setStackTrace(stackTrace);
    }
}
