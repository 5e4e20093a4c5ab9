package io.raftkv.ctl.service.repository.catalog;

/**
 * A period in which every moment can be restored, by the leader's clock.
 *
 * @param gapBefore why the time since the previous range cannot be restored, or {@code null} if no entry is missing
 * @param clockFault why the period can be restored only by index, and is dated by its backups; otherwise {@code null}
 */
public record RecoveryRange(
        long epoch, long fromMillis, long toMillis, long toIndex, String gapBefore, String clockFault) {
    /** Returns this range extended to the end of an overlapping range. */
    RecoveryRange through(RecoveryRange next) {
        return new RecoveryRange(
                epoch,
                fromMillis,
                Math.max(toMillis, next.toMillis),
                Math.max(toIndex, next.toIndex),
                gapBefore,
                clockFault);
    }
}
