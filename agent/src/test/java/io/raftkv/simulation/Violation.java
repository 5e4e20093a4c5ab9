package io.raftkv.simulation;

/**
 * Reports a violated invariant. The first violation is recorded for {@link #rethrow}, because it may be thrown inside
 * code that swallows exceptions.
 */
final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;
    private static final ThreadLocal<Violation> FIRST = new ThreadLocal<>();

    Violation(String message) {
        super(message);
        if (FIRST.get() == null) {
            FIRST.set(this);
        }
    }

    static void reset() {
        FIRST.remove();
    }

    static void rethrow() {
        Violation first = FIRST.get();
        if (first != null) {
            throw first;
        }
    }
}
