package io.raftkv.node.write;

/** A part of a request's way, in the order in which it passes them. */
public enum RequestPhase {
    /** On the way to the leader and back. */
    FORWARD("forward"),
    /** Waiting for a place in a group commit: earlier ones were full. */
    QUEUE("queue"),
    /** Waiting for the group to fill, within {@code wal.batch_wait_time}. */
    BATCH_WAIT("batch_wait"),
    /**
     * The leader's own write and force, which goes on beside those of the others and is part of {@link #QUORUM}.
     */
    FORCE("force"),
    /** From handing the entry over until a quorum has forced it. */
    QUORUM("quorum"),
    /** From the commit to the result. */
    APPLY("apply"),
    /** Confirming that the state is recent enough to read. */
    READ_INDEX("read_index");

    private final String label;

    RequestPhase(String label) {
        this.label = label;
    }

    /** As it appears in headers and logs. */
    public String label() {
        return label;
    }
}
