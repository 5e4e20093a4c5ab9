package io.raftkv.util;

/**
 * Precondition and invariant checks that are always enabled. Messages use {@link String#format} syntax and are
 * formatted only on failure.
 */
public final class Check {
    private Check() {}

    /**
     * Checks a method argument.
     *
     * @throws IllegalArgumentException if the condition is false
     */
    public static void argument(boolean condition, String message, Object... arguments) {
        if (!condition) {
            throw new IllegalArgumentException(String.format(message, arguments));
        }
    }

    /**
     * Checks that an object's state allows a call.
     *
     * @throws IllegalStateException if the condition is false
     */
    public static void state(boolean condition, String message, Object... arguments) {
        if (!condition) {
            throw new IllegalStateException(String.format(message, arguments));
        }
    }

    /**
     * Checks an invariant.
     *
     * @throws InvariantViolation if the condition is false; the error is not recovered from, and stops the node
     */
    public static void invariant(boolean condition, String message, Object... arguments) {
        if (!condition) {
            throw new InvariantViolation(String.format(message, arguments));
        }
    }
}
