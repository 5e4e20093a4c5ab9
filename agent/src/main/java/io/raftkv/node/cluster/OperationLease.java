package io.raftkv.node.cluster;

import io.raftkv.api.cluster.LeaseResponse;
import java.time.Duration;
import java.time.Instant;

/**
 * The operation lease as stored in the replicated state. The record outlives the lease, so that its number is never
 * reused.
 *
 * @param lease the lease number, one higher than the previous lease's
 * @param holder the holder, or {@code null} if the lease was released
 * @param sinceMillis the grant time on the granting leader's clock, for display only
 * @param ttlMillis the TTL, measured from the last renewal
 */
public record OperationLease(long lease, String holder, String operation, long sinceMillis, long ttlMillis) {
    /** The state before the first lease is granted. */
    static final OperationLease NONE = new OperationLease(0, null, null, 0, 0);

    /** The lease numbers reserved per epoch. At one lease every ten seconds, they last more than 100 days. */
    static final long PER_EPOCH_MAX = 1_000_000;

    boolean isHeld() {
        return holder != null;
    }

    OperationLease next(String nextHolder, String nextOperation, long nowMillis, Duration ttl) {
        return new OperationLease(lease + 1, nextHolder, nextOperation, nowMillis, ttl.toMillis());
    }

    /**
     * Returns a released lease with a number above any from the previous epoch. An epoch's initial state may
     * predate the last leases, whose holders must not be mistaken for holders of new leases.
     */
    public OperationLease inNextEpoch() {
        return new OperationLease(lease + PER_EPOCH_MAX, null, null, 0, 0);
    }

    OperationLease released() {
        return new OperationLease(lease, null, null, 0, 0);
    }

    LeaseResponse toResponse() {
        return isHeld()
                ? new LeaseResponse(
                        lease,
                        true,
                        holder,
                        operation,
                        Instant.ofEpochMilli(sinceMillis).toString(),
                        ttlMillis,
                        null)
                : LeaseResponse.free(lease);
    }
}
