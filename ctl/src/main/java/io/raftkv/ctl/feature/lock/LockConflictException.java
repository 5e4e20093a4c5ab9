package io.raftkv.ctl.feature.lock;

/** Thrown when another client holds the lock. */
final class LockConflictException extends Exception {
    private static final long serialVersionUID = 1L;

    LockConflictException(String message) {
        super(message);
    }
}
