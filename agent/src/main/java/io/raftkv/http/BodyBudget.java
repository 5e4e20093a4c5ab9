package io.raftkv.http;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of all bodies of one direction together, so that many large ones at once cannot exhaust the
 * heap.
 */
public final class BodyBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    public BodyBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Takes {@code bytes} from the budget, or returns false and takes nothing. */
    boolean tryAcquire(long bytes) {
        if (used.addAndGet(bytes) <= bytesMax) {
            return true;
        }
        used.addAndGet(-bytes);
        return false;
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
    }

    long usedBytes() {
        return used.get();
    }
}
