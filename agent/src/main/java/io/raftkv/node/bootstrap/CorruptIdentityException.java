package io.raftkv.node.bootstrap;

/** The file exists but cannot be trusted. */
public final class CorruptIdentityException extends Exception {
    private static final long serialVersionUID = 1L;

    CorruptIdentityException(String message) {
        super(message);
    }
}
