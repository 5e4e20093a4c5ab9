package io.raftkv.raft;

/**
 * Receives a command's latency breakdown on the thread that then completes its future. Must return quickly without
 * throwing.
 */
@FunctionalInterface
public interface ProposalTimingListener {
    /** Discards the timings. */
    ProposalTimingListener NONE = (queueNanos, batchingNanos, fsyncNanos, commitNanos, applyNanos) -> {};

    /**
     * Reports the duration of each phase.
     *
     * @param queueNanos time until the last batch that was too full for the command was sent
     * @param batchingNanos time from then until the command's own batch was sent
     * @param fsyncNanos the part of {@code commitNanos} spent on the local write and fsync; -1 if unknown or if a
     *     quorum was faster
     * @param commitNanos time from sending the batch until its entry was committed
     * @param applyNanos time from the commit until the result was available
     */
    void onTiming(long queueNanos, long batchingNanos, long fsyncNanos, long commitNanos, long applyNanos);
}
