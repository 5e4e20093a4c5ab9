package io.raftkv.node.watch;

/** The handle through which a connection controls its watch. Thread-safe; calls after {@link #close} have no effect. */
public interface WatchSubscription {
    /** Signals that the last delivery has been written. */
    void sent();

    /** Requests the next bookmark immediately. */
    void requestBookmark();

    void close();
}
