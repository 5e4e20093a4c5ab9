package io.raftkv.command;

/**
 * Signals that bytes are not a {@link CommandGroup} in a supported format version. For a committed entry, this means
 * that the log was written by a newer version or by other software. The entry must never be skipped.
 */
public final class CommandFormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CommandFormatException(String message) {
        super(message);
    }

    public CommandFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
