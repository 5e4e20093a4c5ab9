package io.raftkv.backup;

import java.io.IOException;

/** Signals a problem with the key rather than the archive: the key is missing or wrong, or its file is insecure. */
public final class BackupKeyException extends IOException {
    private static final long serialVersionUID = 1L;

    public BackupKeyException(String message) {
        super(message);
    }
}
