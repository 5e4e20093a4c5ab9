package io.raftkv.node.bootstrap;

/** Signals that the identity file exists but is invalid. */
public final class CorruptIdentityException extends Exception {
    private static final long serialVersionUID = 1L;

    CorruptIdentityException(String message) {
        super(message);
    }
}
