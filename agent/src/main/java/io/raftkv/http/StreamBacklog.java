package io.raftkv.http;

import io.raftkv.limit.Permit;

/** Charges the small messages that a stream has queued to its client's response memory. Thread-safe. */
public final class StreamBacklog {
    /** These messages are exempt, so that an exhausted budget does not end well-behaved streams. */
    private static final int UNCOUNTED_MESSAGES = 16;

    /** Includes the objects that hold a message in a queue. */
    private static final int MESSAGE_BYTES = 512;

    private final Permit memory;
    private int messages;
    private boolean closed;

    public StreamBacklog(Exchange stream) {
        this.memory = stream.context().limits().responseMemory().permitFor(stream.client());
    }

    /** Returns false if the budget is exhausted or the backlog is closed. */
    public synchronized boolean tryAdd() {
        if (closed) {
            return false;
        }
        if (!memory.tryGrowTo(bytesFor(messages + 1))) {
            memory.recordRejection();
            return false;
        }
        messages++;
        return true;
    }

    public synchronized void remove() {
        if (--messages >= UNCOUNTED_MESSAGES) {
            memory.shrinkTo(bytesFor(messages));
        }
    }

    /** Releases all remaining messages. */
    public synchronized void close() {
        closed = true;
        memory.close();
    }

    private static long bytesFor(int messages) {
        return (long) (messages - UNCOUNTED_MESSAGES) * MESSAGE_BYTES;
    }
}
