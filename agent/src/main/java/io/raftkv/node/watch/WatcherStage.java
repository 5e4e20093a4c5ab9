package io.raftkv.node.watch;

enum WatcherStage {
    /** Waits for its first round. */
    STARTING,
    /** Waits for the content of its range. */
    LOADING,
    FOLLOWING,
    /** Is to be told why it ends, as soon as no write is under way. */
    ENDING,
    /** Is being told. */
    ENDED,
    CLOSED
}
