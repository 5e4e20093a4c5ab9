package io.raftkv.raft;

/** Receives the times of one command, on the thread that then completes its future. Be quick, never throw. */
@FunctionalInterface
public interface ProposalTimingListener {
    /** Tells nobody. */
    ProposalTimingListener NONE = (queueNanos, batchingNanos, fsyncNanos, commitNanos, applyNanos) -> {};

    /**
     * @param queueNanos until the last batch was sent that had no room for the command
     * @param batchingNanos from then until its own batch was sent
     * @param fsyncNanos part of {@code commitNanos}: this node's own write and force; -1 if a majority was faster,
     *     or if unknown
     * @param commitNanos from there until its entry was committed
     * @param applyNanos from then until its result was known
     */
    void onTiming(long queueNanos, long batchingNanos, long fsyncNanos, long commitNanos, long applyNanos);
}
