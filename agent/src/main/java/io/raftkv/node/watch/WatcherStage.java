package io.raftkv.node.watch;

/** The lifecycle stage of a watch. */
enum WatcherStage {
    /** Waiting for the first ReadIndex round. */
    STARTING,
    /** Waiting for the range's initial state. */
    LOADING,
    FOLLOWING,
    /** The termination reason will be sent once no write is in flight. */
    ENDING,
    /** The termination reason is being sent. */
    ENDED,
    CLOSED
}
