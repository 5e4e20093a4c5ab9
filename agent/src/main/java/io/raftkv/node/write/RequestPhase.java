package io.raftkv.node.write;

/** A phase of request processing, in execution order. */
public enum RequestPhase {
    /** The round trip to the leader. */
    FORWARD("forward"),
    /** Waiting to enter a group commit because earlier groups were full, or writes are throttled. */
    QUEUE("queue"),
    /** Waiting for the group to fill, within {@code wal.batch_wait_time}. */
    BATCH_WAIT("batch_wait"),
    /** The leader's write and fsync, which run in parallel with the followers' and are included in {@link #QUORUM}. */
    FORCE("force"),
    /** From proposing the entry until a quorum has fsynced it. */
    QUORUM("quorum"),
    /** From the commit to the result. */
    APPLY("apply"),
    /** Confirming that the state is recent enough to read. */
    READ_INDEX("read_index");

    private final String label;

    RequestPhase(String label) {
        this.label = label;
    }

    /** Returns the name used in headers and logs. */
    public String label() {
        return label;
    }
}
