package io.raftkv.node.watch;

import io.raftkv.limit.Client;

/** Writes a watch's responses to its client. Methods are called on the {@link WatchHub} thread and must not block. */
public interface WatchSink {
    /**
     * Returns whether the client's credentials are still valid. Checked before each delivery and ten times per second.
     */
    boolean isAuthorized();

    /** Starts a write. Nothing more is delivered until {@link WatchSubscription#sent} is called. */
    void send(EncodedWatchResponse delivery, WatchSubscription subscription);

    /** Starts writing the termination reason, and calls {@link WatchSubscription#close} when it is written. */
    void end(WatchTermination watchTermination, WatchSubscription subscription);

    /** Disconnects a client that is not reading. The subscription is already closed. */
    void disconnect();

    /** Returns the client that owns the watch. Called once, on the thread that opens the watch. */
    Client client();

    /** Returns whether the watch continues on a drained node, until the node stops. */
    default boolean survivesDrain() {
        return false;
    }

    /** Returns whether a watch may start after a revision that does not exist yet. Otherwise, it ends as compacted. */
    default boolean waitsForFutureRevision() {
        return false;
    }
}
