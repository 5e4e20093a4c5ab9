package io.raftkv.ctl.service.repository;

import io.raftkv.backup.BackupInvalidException;
import io.raftkv.backup.BackupInvalidException.BackupUnreadableException;

/** The result of checking the archive. */
public record BackupCheckResult(long atMillis, boolean good, VerificationLevel proof, String problem) {
    public static BackupCheckResult good(long atMillis, VerificationLevel proof) {
        return new BackupCheckResult(atMillis, true, proof, null);
    }

    public static BackupCheckResult bad(long atMillis, VerificationLevel proof, String problem) {
        return new BackupCheckResult(atMillis, false, proof, problem);
    }

    /** @param proof that was tried */
    public static BackupCheckResult of(BackupInvalidException bad, VerificationLevel proof, long atMillis) {
        return bad(atMillis, bad instanceof BackupUnreadableException ? VerificationLevel.UNREAD : proof, bad.reason());
    }

    /** Whether the disk could not read it: the next check may succeed. */
    boolean mayPass() {
        return !good && proof == VerificationLevel.UNREAD;
    }

    boolean isDamage() {
        return !good && !mayPass();
    }
}
