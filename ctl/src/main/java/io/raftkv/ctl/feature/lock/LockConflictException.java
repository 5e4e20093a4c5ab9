package io.raftkv.ctl.feature.lock;

/** Somebody else has the lock. */
final class LockConflictException extends Exception {
    private static final long serialVersionUID = 1L;

    LockConflictException(String message) {
        super(message);
    }
}
