package io.raftkv.node.cluster;

import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The lease on changes to the cluster: at most one operation holds it. All methods except {@link #current} must run on
 * the leader; on other nodes they fail with {@code NotLeaderException} and are forwarded.
 */
public interface LeaseService {
    /** From local knowledge; never waits. Shows a holder that died until somebody else takes the lease. */
    LeaseResponse current();

    /** Fails with LEASE_HELD while somebody else holds it, unless the request takes over exactly that lease. */
    CompletableFuture<LeaseResponse> acquire(LeaseRequest request);

    /** Fails with LEASE_LOST if that lease is no longer valid. */
    CompletableFuture<LeaseResponse> renew(long lease);

    /** Releases a lease. Does nothing if the lease is no longer valid. */
    CompletableFuture<LeaseResponse> release(long lease);
}
