package io.raftkv.ctl.base.cluster;

import io.raftkv.api.cluster.LeaderResponse;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.Optional;

/** Reads and revokes the current operation lease, regardless of its holder. */
public final class LeaseAdminClient {
    private static final String BREAK_OPERATION = "lease break";

    private LeaseAdminClient() {}

    /** Reads the lease, from the leader if possible, because only the leader knows when it expires. */
    public static LeaseResponse read(AgentClient client) {
        try {
            LeaderResponse leader = client.leader();
            if (leader.leaderHttp() != null && !leader.leaderHttp().isEmpty()) {
                return client.at(leader.leaderHttp()).lease();
            }
        } catch (CtlException leaderUnreachable) {
            // Every other agent has the record as well.
        }
        return client.lease();
    }

    /** Returns the lease if the leader confirms that it is held and has not expired. */
    public static Optional<LeaseResponse> readActive(AgentClient client) {
        return Optional.of(read(client)).filter(LeaseAdminClient::isActive);
    }

    /** An expired lease remains on record, and a restarted node may report a lease that was released after its snapshot. */
    public static boolean isActive(LeaseResponse lease) {
        return lease.held() && lease.expiresInMs() != null && lease.expiresInMs() > 0;
    }

    /** Describes the lease's expiry in human-readable form. */
    public static String formatExpiry(LeaseResponse lease) {
        if (lease.expiresInMs() == null) {
            return "unknown, because no leader is reachable";
        }
        long seconds = Duration.ofMillis(lease.expiresInMs()).toSeconds();
        return lease.expiresInMs() == 0
                ? "the lease has expired, so the next operation can acquire it"
                : "the lease expires in " + seconds + "s unless its holder renews it";
    }

    /**
     * Revokes the given lease. Its number is never valid again, and every change that uses it is rejected.
     *
     * @throws CtlException with exit code 9 if another holder has acquired the lease in the meantime
     */
    public static void revoke(AgentClient client, LeaseResponse lease) {
        LeaseRequest takeover =
                new LeaseRequest(LeaseHolder.self(), BREAK_OPERATION, HeldLease.TTL.toMillis(), lease.lease());
        long taken = client.acquireLease(takeover).lease();
        client.withLease(taken).releaseLease();
    }
}
