package io.raftkv.ctl.base.client;

import java.io.IOException;

/** Signals that a backup was truncated or corrupted in transit. A retry or another node may succeed. */
public final class BackupTransferException extends IOException {
    private static final long serialVersionUID = 1L;

    BackupTransferException(String message, Throwable cause) {
        super(message, cause);
    }
}
