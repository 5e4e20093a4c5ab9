package io.raftkv.api.cluster;

/**
 * The current state of the operation lease.
 *
 * @param lease the lease number, which increases with each grant and invalidates earlier leases; 0 if none was ever
 *     granted
 * @param since the time of the grant, in ISO 8601; absent if the lease is not held
 * @param expiresInMs the remaining TTL, known only to the leader; 0 if the lease is available
 */
public record LeaseResponse(
        long lease, boolean held, String holder, String operation, String since, Long ttlMs, Long expiresInMs) {
    /** Returns the response for a lease that is not held. */
    public static LeaseResponse free(long lease) {
        return new LeaseResponse(lease, false, null, null, null, null, null);
    }

    public LeaseResponse expiringIn(long millis) {
        return new LeaseResponse(lease, held, holder, operation, since, ttlMs, millis);
    }
}
