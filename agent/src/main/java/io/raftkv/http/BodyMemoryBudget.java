package io.raftkv.http;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory of all request bodies or all response bodies, so that many concurrent large bodies cannot
 * exhaust the heap.
 */
public final class BodyMemoryBudget {
    private final long bytesMax;
    private final AtomicLong used = new AtomicLong();

    /** {@code null} unless this budget is a share of another. */
    private final BodyMemoryBudget parent;

    public BodyMemoryBudget(long bytesMax) {
        this(bytesMax, null);
    }

    private BodyMemoryBudget(long bytesMax, BodyMemoryBudget parent) {
        this.bytesMax = bytesMax;
        this.parent = parent;
    }

    /** Returns a budget that draws on this budget, but leaves a quarter of it to others. */
    BodyMemoryBudget newShare() {
        return new BodyMemoryBudget(bytesMax / 4 * 3, this);
    }

    /** Reserves {@code bytes}, or returns false and reserves nothing. */
    boolean tryAcquire(long bytes) {
        if (used.addAndGet(bytes) <= bytesMax && (parent == null || parent.tryAcquire(bytes))) {
            return true;
        }
        used.addAndGet(-bytes);
        return false;
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
        if (parent != null) {
            parent.release(bytes);
        }
    }

    long usedBytes() {
        return used.get();
    }
}
