package io.raftkv.http;

/** Charges the small messages that a stream has queued to its connection's response budget. Thread-safe. */
public final class StreamBacklog {
    /** These messages are exempt, so that an exhausted budget does not end well-behaved streams. */
    private static final int UNCOUNTED_MESSAGES = 16;

    /** Includes the objects that hold a message in a queue. */
    private static final int MESSAGE_BYTES = 512;

    private final BodyMemoryBudget budget;
    private int messages;
    private boolean closed;

    public StreamBacklog(Exchange stream) {
        this.budget = stream.context().responseBudget();
    }

    /** Returns false if the budget is exhausted or the backlog is closed. */
    public synchronized boolean tryAdd() {
        if (closed || (messages >= UNCOUNTED_MESSAGES && !budget.tryAcquire(MESSAGE_BYTES))) {
            return false;
        }
        messages++;
        return true;
    }

    public synchronized void remove() {
        if (--messages >= UNCOUNTED_MESSAGES) {
            budget.release(MESSAGE_BYTES);
        }
    }

    /** Releases all remaining messages. */
    public synchronized void close() {
        closed = true;
        while (messages > 0) {
            remove();
        }
    }
}
