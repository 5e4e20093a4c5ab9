package io.raftkv.http;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory of all request bodies or all response bodies, so that many concurrent large bodies cannot
 * exhaust the heap.
 */
public final class BodyMemoryBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    public BodyMemoryBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Reserves {@code bytes}, or returns false and reserves nothing. */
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
