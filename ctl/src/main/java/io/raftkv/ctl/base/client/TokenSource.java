package io.raftkv.ctl.base.client;

import io.raftkv.ctl.base.output.CtlException;
import java.util.Optional;
import java.util.function.Supplier;

/** A command's bearer token. It is read again when an agent rejects it, so that a long-running command survives a rotation. */
public final class TokenSource {
    private final Supplier<Optional<String>> reread;
    private volatile Optional<String> token;

    /**
     * Creates a token source.
     *
     * @param reread returns the currently stored token, if there is one
     */
    public TokenSource(Optional<String> token, Supplier<Optional<String>> reread) {
        this.token = token;
        this.reread = reread;
    }

    static TokenSource fixed(Optional<String> token) {
        return new TokenSource(token, Optional::empty);
    }

    Optional<String> current() {
        return token;
    }

    /** Reads the token again, and returns whether it now differs from the rejected one. */
    synchronized boolean refresh(Optional<String> rejected) {
        try {
            token = reread.get().or(this::current);
        } catch (CtlException missingOrHalfWritten) {
            // The caller reports the rejection, and its next attempt reads the file again.
        }
        return !token.equals(rejected);
    }
}
