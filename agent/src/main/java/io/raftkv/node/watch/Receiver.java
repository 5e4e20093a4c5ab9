package io.raftkv.node.watch;

import io.raftkv.api.ErrorCode;

/** The client's end of a watch. Called on the thread of {@link Watches}: nothing here may wait. */
public interface Receiver {
    /** Whether its credentials still hold. Asked before each delivery, and ten times a second. */
    boolean isAllowed();

    /** Begins to send. Nothing more comes until the subscription hears {@code sent}. */
    void send(Delivery delivery, Subscription subscription);

    /** Begins to say why nothing more comes; the subscription hears {@code close} when that is said. */
    void end(Ending ending, Subscription subscription);

    /** Drops a client that does not take what is being sent. The subscription is closed already. */
    void disconnect();

    /**
     * @param bytes shared with other receivers
     * @param changes how many there are in it, not counting the content after a reset
     * @param dueNanos since when its first change could have been sent
     */
    record Delivery(byte[] bytes, int changes, long dueNanos) {}

    /**
     * @param oldest with {@code COMPACTED} the lowest revision that a watch can begin after, else {@code null}
     * @param bookmark to tell first, or {@code null}
     */
    record Ending(ErrorCode code, String message, Long oldest, Long bookmark) {
        Ending(ErrorCode code, String message) {
            this(code, message, null, null);
        }
    }

    /** The node's end of a watch. Safe for any thread; calls after {@link #close} do nothing. */
    interface Subscription {
        /** The last delivery has left. */
        void sent();

        /** Asks for the next bookmark now. */
        void hurry();

        void close();
    }
}
