package io.raftkv.limit;

import io.raftkv.api.ApiException;

/** The part of a {@link SharedLimit} that one request or task holds. Thread-safe. */
public final class Permit implements AutoCloseable {
    private final SharedLimit limit;
    final Client client;

    // These fields are guarded by the limit.
    long amount;
    long wanted;
    /** {@code null} unless the permit is waiting. */
    Runnable onGranted;

    boolean closed;

    Permit(SharedLimit limit, Client client) {
        this.limit = limit;
        this.client = client;
    }

    /** Raises the held amount to at least {@code total}, or returns false and changes nothing. */
    public boolean tryGrowTo(long total) {
        return total <= 0 || limit.tryGrow(this, total);
    }

    /** Works like {@link #tryGrowTo}, but does not overtake the client's waiting permits. */
    public boolean tryGrowInTurn(long total) {
        return limit.tryGrowInTurn(this, total);
    }

    /** Releases any amount above {@code total}. */
    public void shrinkTo(long total) {
        limit.shrink(this, total);
    }

    /** Returns whether {@link #await} can ever be granted this amount. */
    public boolean canAwait(long total) {
        return total <= limit.max();
    }

    /**
     * Waits for an amount without blocking. The held amount is released first, because waiters that hold a part could deadlock.
     *
     * @param callback runs on the thread that releases the amount, unless the permit is closed before; must not block
     */
    public void await(long total, Runnable callback) {
        limit.await(this, total, callback);
    }

    /** Records that the limit has rejected a request, and returns the client's error. */
    public ApiException reject() {
        recordRejection();
        return limit.overloaded();
    }

    public void recordRejection() {
        limit.recordRejection(client);
    }

    /** Records that the limit has delayed a request. */
    public void recordDelay() {
        limit.recordDelay(client);
    }

    /** Releases everything and ends any wait. The permit cannot grow afterward. */
    @Override
    public void close() {
        limit.close(this);
    }
}
