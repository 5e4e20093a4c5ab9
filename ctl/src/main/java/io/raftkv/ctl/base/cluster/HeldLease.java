package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Holds the operation lease, which grants the right to change a cluster, until closed. A failed renewal is retried at
 * the next interval. If the lease is lost in the meantime, the agents protect the cluster by rejecting the next change.
 */
public final class HeldLease implements AutoCloseable {
    /** The time for which a lease outlives a killed raftkvctl process. */
    static final Duration TTL = Duration.ofSeconds(30);

    private static final int RENEWALS_PER_TTL = 3;
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    /** The time within which a serving agent catches up with the leader. */
    private static final Duration LAG_MAX = Duration.ofSeconds(10);

    private final AgentClient client;
    private final OptionalLong lease;
    private final ScheduledExecutorService renewal;

    private HeldLease(AgentClient client, OptionalLong lease) {
        this.client = client;
        this.lease = lease;
        this.renewal = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("lease-renewal"));
    }

    /**
     * Acquires the lease. Agent versions without lease support neither grant nor require a lease.
     *
     * @param operation the description shown to other users
     * @throws CtlException with exit code 9 if another operation holds the lease
     */
    public static HeldLease take(AgentClient client, String operation) {
        return take(client, operation, false);
    }

    /**
     * Acquires the lease for a journaled operation, taking it over from an earlier process of the same operation if
     * necessary. The caller holds the journal lock, so that process has exited.
     *
     * @param operation the operation's description, including its ID
     */
    public static HeldLease reacquire(AgentClient client, String operation) {
        return take(client, operation, true);
    }

    /**
     * Takes over a lease left by an earlier process of a journaled operation, so that other operations need not wait
     * for it to expire.
     *
     * @return empty if there is no such lease or no agent can report it
     */
    public static Optional<HeldLease> reclaim(AgentClient client, String operation) {
        try {
            LeaseResponse existing = client.lease();
            boolean ours = existing.held()
                    && operation.equals(existing.operation())
                    && LeaseHolder.isSameUserAndHost(existing.holder());
            return ours ? Optional.of(reacquire(client, operation)) : Optional.empty();
        } catch (CtlException ignored) {
            return Optional.empty();
        }
    }

    private static HeldLease take(AgentClient client, String operation, boolean fromEarlierProcess) {
        OptionalLong lease;
        try {
            lease = OptionalLong.of(acquire(client, operation, fromEarlierProcess));
        } catch (AgentException e) {
            if (e.errorCode() != ErrorCode.UNKNOWN_PATH) {
                throw e;
            }
            lease = OptionalLong.empty();
        }
        HeldLease held = new HeldLease(client, lease);
        if (lease.isPresent()) {
            held.scheduleRenewal();
        }
        return held;
    }

    /**
     * Requests the lease. A rejection comes from the leader, but any agent may report the holder, and a newly started
     * agent lags behind. Both requests are therefore retried while the reported holder does not explain the rejection.
     */
    private static long acquire(AgentClient client, String operation, boolean fromEarlierProcess) {
        String self = LeaseHolder.self();
        Deadline catchUpDeadline = Deadline.in(LAG_MAX);
        Long takeOver = null;
        while (true) {
            try {
                return client.acquireLease(new LeaseRequest(self, operation, TTL.toMillis(), takeOver))
                        .lease();
            } catch (AgentException e) {
                boolean refused = e.errorCode() == ErrorCode.LEASE_HELD;
                if (!refused && e.errorCode() != ErrorCode.OUTCOME_UNKNOWN) {
                    throw e;
                }
                LeaseResponse held = client.lease();
                // This request may have succeeded even though its response was lost.
                boolean ours = held.held()
                        && operation.equals(held.operation())
                        && (self.equals(held.holder())
                                || (fromEarlierProcess && LeaseHolder.isSameUserAndHost(held.holder())));
                if (!ours || takeOver != null) {
                    if (!refused || (held.held() && !ours) || catchUpDeadline.isExpired()) {
                        throw e;
                    }
                    catchUpDeadline.pause(RETRY_DELAY);
                }
                takeOver = ours ? Long.valueOf(held.lease()) : null;
            }
        }
    }

    /** Returns a client that sends this lease with every request. */
    public AgentClient client() {
        return lease.isPresent() ? client.withLease(lease.getAsLong()) : client;
    }

    /**
     * Verifies that this lease is still valid, and renews it.
     *
     * @throws AgentException with LEASE_LOST if the lease was lost
     * @throws CtlException if the lease's state cannot be determined
     */
    public void requireValid() {
        if (lease.isEmpty()) {
            return;
        }
        Deadline deadline = Deadline.in(client.timeout());
        while (true) {
            try {
                client().renewLease();
                return;
            } catch (CtlException e) {
                boolean lost = e instanceof AgentException known && known.errorCode() == ErrorCode.LEASE_LOST;
                if (lost || deadline.isExpired()) {
                    throw e;
                }
                // Renewal is idempotent, so an unknown outcome can be retried.
                deadline.pause(RETRY_DELAY);
            }
        }
    }

    private void scheduleRenewal() {
        AgentClient leasedClient = client();
        long pauseMillis = TTL.toMillis() / RENEWALS_PER_TTL;
        renewal.scheduleWithFixedDelay(
                () -> {
                    try {
                        leasedClient.renewLease();
                    } catch (CtlException ignored) {
                        // The next change detects a lost lease.
                    }
                },
                pauseMillis,
                pauseMillis,
                TimeUnit.MILLISECONDS);
    }

    /** Stops renewing the lease without releasing it, because the cluster that granted it has been stopped. */
    public void abandon() {
        renewal.shutdownNow();
    }

    /** Releases the lease. If the release fails, the lease expires. */
    @Override
    public void close() {
        renewal.shutdownNow();
        if (lease.isPresent()) {
            try {
                client().releaseLease();
            } catch (CtlException ignored) {
                // The change is complete, and the next operation waits at most one TTL.
            }
        }
    }

    /** Builds the name that identifies this process as a lease holder. */
    static final class LeaseHolder {
        private LeaseHolder() {}

        /**
         * Returns the user, host and PID, such as {@code alice@ops1 pid 4711}, so that others can check whether the
         * holder is alive.
         */
        static String self() {
            return prefix() + ProcessHandle.current().pid();
        }

        /** Returns whether the holder is a current or earlier process of this user on this host. */
        static boolean isSameUserAndHost(String holder) {
            return holder.startsWith(prefix());
        }

        private static String prefix() {
            return System.getProperty("user.name") + "@" + host() + " pid ";
        }

        private static String host() {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException e) {
                return "unknown-host";
            }
        }
    }
}
