package io.raftkv.node.cluster;

import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Manages the operation lease, which allows one operation at a time to change the cluster. All methods except
 * {@link #current} must run on the leader; on other nodes they fail with {@code NotLeaderException} and are forwarded.
 */
public interface LeaseService {
    /**
     * Returns the lease from local state, without blocking. A crashed holder is shown until another operation acquires
     * the lease.
     */
    LeaseResponse current();

    /**
     * Acquires the lease. Fails with LEASE_HELD if another operation holds it, unless the request takes over that exact
     * lease.
     */
    CompletableFuture<LeaseResponse> acquire(LeaseRequest request);

    /** Renews a lease. Fails with LEASE_LOST if the lease is no longer valid. */
    CompletableFuture<LeaseResponse> renew(long lease);

    /** Releases a lease. Does nothing if the lease is no longer valid. */
    CompletableFuture<LeaseResponse> release(long lease);
}
