package io.raftkv.ctl.service.repository;

/**
 * A period in which every moment can be restored, by the leader's clock.
 *
 * @param gapBefore why the time since the previous range cannot be restored, or {@code null} for the first range
 */
public record RecoveryRange(long epoch, long fromMillis, long toMillis, long toIndex, String gapBefore) {}
