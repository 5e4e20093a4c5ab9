package io.raftkv.raft;

/** Observes each proposed batch for metrics. Runs on the proposer thread, and must return quickly without throwing. */
public interface ProposerListener {
    ProposerListener NONE = new ProposerListener() {};

    /**
     * Called when a batch is proposed.
     *
     * @param oldestWaitNanos the time that the batch's first command waited
     */
    default void proposed(int commands, long oldestWaitNanos) {}
}
