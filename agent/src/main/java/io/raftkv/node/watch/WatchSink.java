package io.raftkv.node.watch;

/** The client's end of a watch. Called on the thread of {@link WatchHub}: nothing here may wait. */
public interface WatchSink {
    /** Whether its credentials still hold. Asked before each delivery, and ten times a second. */
    boolean isAuthorized();

    /** Begins to send. Nothing more comes until the subscription hears {@code sent}. */
    void send(WatchDelivery delivery, WatchSubscription subscription);

    /** Begins to say why nothing more comes; the subscription hears {@code close} when that is said. */
    void end(WatchTermination watchTermination, WatchSubscription subscription);

    /** Drops a client that does not take what is being sent. The subscription is closed already. */
    void disconnect();
}
