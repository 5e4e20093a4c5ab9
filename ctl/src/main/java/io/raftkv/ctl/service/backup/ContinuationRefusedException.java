package io.raftkv.ctl.service.backup;

import io.raftkv.ctl.service.repository.ParentBackupSelection;
import java.io.IOException;

/** Signals that no node supplied an incremental backup. A full backup may still be possible. */
public final class ContinuationRefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean permanent;
    private final String gapCause;

    /** @param message the reason, phrased to follow "Creating a full backup: " */
    public ContinuationRefusedException(String message, boolean permanent, Throwable cause) {
        this(
                message,
                permanent,
                permanent
                        ? "the nodes had deleted the log before it was backed up"
                        : "no node supplied the log: " + message,
                cause);
    }

    private ContinuationRefusedException(String message, boolean permanent, String gapCause, Throwable cause) {
        super(message, cause);
        this.permanent = permanent;
        this.gapCause = gapCause;
    }

    /** Reports that the node's log has the parent's last position, but other contents. */
    static ContinuationRefusedException forked() {
        return new ContinuationRefusedException(ParentBackupSelection.FORKED, true, ParentBackupSelection.FORKED, null);
    }

    /** Returns whether every node lacks the log, so that a retry is pointless. */
    public boolean isPermanent() {
        return permanent;
    }

    /** Returns the explanation for the resulting gap in the recovery window. */
    public String gapCause() {
        return gapCause;
    }
}
