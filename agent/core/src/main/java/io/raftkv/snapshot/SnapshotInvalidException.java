package io.raftkv.snapshot;

import java.io.IOException;
import java.nio.file.Path;

/** Signals that a snapshot is incomplete, foreign or damaged, and must not be used. */
public final class SnapshotInvalidException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String reason;

    public SnapshotInvalidException(Path path, String reason) {
        super("snapshot " + path + ": " + reason
                + "; use another snapshot or a backup. In a cluster, replace this member");
        this.reason = reason;
    }

    /** Returns the cause without the path and remedy. */
    public String reason() {
        return reason;
    }
}
