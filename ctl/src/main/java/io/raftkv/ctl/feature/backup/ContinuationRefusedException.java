package io.raftkv.ctl.feature.backup;

import java.io.IOException;

/** Signals that no node supplied an incremental backup. A full backup may still be possible. */
final class ContinuationRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean permanent;

    /** @param message the reason, phrased to follow "Creating a full backup: " */
    ContinuationRefusedException(String message, boolean permanent, Throwable cause) {
        super(message, cause);
        this.permanent = permanent;
    }

    /** Returns whether every node lacks the log, so that a retry is pointless. */
    boolean isPermanent() {
        return permanent;
    }

    /** Returns the explanation for the resulting gap in the recovery window. */
    String gapCause() {
        return permanent
                ? "the nodes had deleted the log before it was backed up"
                : "no node supplied the log: " + getMessage();
    }
}
