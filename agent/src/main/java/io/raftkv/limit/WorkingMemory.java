package io.raftkv.limit;

/**
 * The heap that one request uses for its parsed body, the values that it reads and its response while that is encoded. A
 * small request takes no lock. One thread at a time may charge, and any thread may release.
 */
public final class WorkingMemory implements AutoCloseable {
    private static final long EXEMPT_BYTES_MIN = 32 << 10;

    /** This is the default of {@code limits.max_connections}, so exempt requests use at most the limit again. */
    private static final int EXEMPT_SHARES = 1024;

    private final Permit permit;
    private final long maxBytes;
    private final long exemptBytes;

    private volatile long chargedBytes;
    private volatile long reservedBytes;
    private volatile boolean used;
    private volatile boolean closed;

    public WorkingMemory(SharedLimit limit, Client client) {
        permit = limit.permitFor(client);
        maxBytes = limit.max();
        exemptBytes = Math.max(EXEMPT_BYTES_MIN, maxBytes / EXEMPT_SHARES);
    }

    /** Returns an account for work that has a budget of its own. */
    public static WorkingMemory unlimited(Client client) {
        return new WorkingMemory(SharedLimit.unreported(Long.MAX_VALUE, 0), client);
    }

    public Client client() {
        return permit.client;
    }

    /** Returns whether the request has ever needed more than the exempt amount. */
    public boolean isLarge() {
        return used;
    }

    public long chargedBytes() {
        return chargedBytes;
    }

    /**
     * Reserves memory that the caller is about to allocate.
     *
     * @throws MemoryShortage if other requests hold the memory, or the limit is too low
     */
    public void charge(long bytes) {
        long total = chargedBytes + bytes;
        chargedBytes = total;
        if (total <= exemptBytes || total <= reservedBytes) {
            return;
        }
        boolean first = reservedBytes == 0;
        // The margin saves a lock for each of the following charges.
        long wanted = Math.min(maxBytes, total + total / 4);
        used = true;
        if (closed || total > wanted || !(first ? permit.tryGrowInTurn(wanted) : permit.tryGrowTo(wanted))) {
            throw new MemoryShortage(total);
        }
        reservedBytes = wanted;
    }

    /** Returns false if the request needs more than the whole limit. */
    public boolean canAwait(MemoryShortage shortage) {
        return shortage.neededBytes <= maxBytes;
    }

    /** Waits for twice the needed amount, so that a step whose total is unknown is repeated only a few times. */
    public void await(MemoryShortage shortage, Runnable onGranted) {
        chargedBytes = 0;
        reservedBytes = Math.min(maxBytes, 2 * shortage.neededBytes);
        used = true;
        if (!closed) {
            permit.await(reservedBytes, onGranted);
        }
    }

    /** Forgets the charges, so that the next step can use the reserved memory. */
    public void reuse() {
        chargedBytes = 0;
    }

    public void release() {
        chargedBytes = 0;
        if (reservedBytes > 0) {
            reservedBytes = 0;
            permit.shrinkTo(0);
        }
    }

    @Override
    public void close() {
        closed = true;
        if (used) {
            permit.close();
        }
    }
}
