package io.raftkv.ctl.base.client;

import java.io.IOException;

/** A backup that did not arrive whole; another attempt, or another node, may do better. */
public final class BackupTransferException extends IOException {
    private static final long serialVersionUID = 1L;

    BackupTransferException(String message, Throwable cause) {
        super(message, cause);
    }
}
