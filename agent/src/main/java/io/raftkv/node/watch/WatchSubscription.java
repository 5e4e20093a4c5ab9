package io.raftkv.node.watch;

/** The node's end of a watch. Safe for any thread; calls after {@link #close} do nothing. */
public interface WatchSubscription {
    /** The last delivery has left. */
    void sent();

    /** Asks for the next bookmark now. */
    void requestBookmark();

    void close();
}
