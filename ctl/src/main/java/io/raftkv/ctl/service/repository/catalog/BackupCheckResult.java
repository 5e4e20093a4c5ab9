package io.raftkv.ctl.service.repository.catalog;

import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;

/** The result of checking the archive. */
public record BackupCheckResult(long atMillis, boolean good, VerificationLevel proof, String problem) {
    public static BackupCheckResult good(long atMillis, VerificationLevel verificationLevel) {
        return new BackupCheckResult(atMillis, true, verificationLevel, null);
    }

    public static BackupCheckResult bad(long atMillis, VerificationLevel verificationLevel, String problem) {
        return new BackupCheckResult(atMillis, false, verificationLevel, problem);
    }

    /**
     * Creates the result of a failed check.
     *
     * @param verificationLevel the level that was attempted
     */
    public static BackupCheckResult of(BackupInvalidException bad, VerificationLevel verificationLevel, long atMillis) {
        return bad(
                atMillis,
                bad instanceof BackupUnreadableException ? VerificationLevel.UNREAD : verificationLevel,
                bad.reason());
    }

    /** Returns whether the check failed with a read error, so that the next check may succeed. */
    public boolean failedTransiently() {
        return !good && proof == VerificationLevel.UNREAD;
    }

    boolean isDamage() {
        return !good && !failedTransiently();
    }
}
