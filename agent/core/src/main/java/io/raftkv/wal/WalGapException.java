package io.raftkv.wal;

import java.io.IOException;
import java.nio.file.Path;

/** Signals that a log is intact but lacks the requested entries. */
public final class WalGapException extends IOException {
    private static final long serialVersionUID = 1L;

    WalGapException(Path directory, String reason) {
        super("log in " + directory + ": " + reason);
    }
}
