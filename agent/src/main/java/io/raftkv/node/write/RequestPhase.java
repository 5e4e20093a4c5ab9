package io.raftkv.node.write;

import java.util.Locale;

/** A phase of request processing, in execution order. */
public enum RequestPhase {
    /** The round trip to the leader. */
    FORWARD,
    /** Waiting to enter a group commit because earlier groups were full, or writes are throttled. */
    QUEUE,
    /** Waiting for the group to fill, within {@code wal.batch_wait_time}. */
    BATCH_WAIT,
    /** The leader's write and fsync, which run in parallel with the followers' and are included in {@link #QUORUM}. */
    FORCE,
    /** From proposing the entry until a quorum has fsynced it. */
    QUORUM,
    /** From the commit to the result. */
    APPLY,
    /** Confirming that the state is recent enough to read. */
    READ_INDEX;

    private final String label = name().toLowerCase(Locale.ROOT);

    /** Returns the name used in headers and logs. */
    public String label() {
        return label;
    }
}
