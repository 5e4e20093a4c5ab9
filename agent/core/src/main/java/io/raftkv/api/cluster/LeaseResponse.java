package io.raftkv.api.cluster;

/**
 * The lease as it is now.
 *
 * @param lease its number: each new lease has a higher one, which makes the earlier ones invalid; 0 if there never
 *     was one
 * @param since when it was given, in ISO 8601, absent when nobody holds it
 * @param expiresInMs time until it expires unless it is renewed; 0 if anybody may take it; only the leader knows it
 */
public record LeaseResponse(
        long lease, boolean held, String holder, String operation, String since, Long ttlMs, Long expiresInMs) {
    /** Nobody holds it. */
    public static LeaseResponse free(long lease) {
        return new LeaseResponse(lease, false, null, null, null, null, null);
    }

    public LeaseResponse expiringIn(long millis) {
        return new LeaseResponse(lease, held, holder, operation, since, ttlMs, millis);
    }
}
