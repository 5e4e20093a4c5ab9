package io.raftkv.backup;

import java.io.IOException;

/** The problem is the key, not the archive: it is missing, wrong, or its file cannot be trusted. */
public final class BackupKeyException extends IOException {
    private static final long serialVersionUID = 1L;

    public BackupKeyException(String message) {
        super(message);
    }
}
