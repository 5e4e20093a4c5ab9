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
 * The right to change a cluster, for as long as this is open. A renewal that fails is tried again at the next turn:
 * when the lease is lost meanwhile, the agents refuse the next change, which is what protects the cluster.
 */
public final class HeldLease implements AutoCloseable {
    /** How long a lease outlives a raftkvctl that was killed. */
    static final Duration TTL = Duration.ofSeconds(30);

    private static final int RENEWALS_PER_TTL = 3;
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    /** An agent that serves has caught up with the leader by then. */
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
     * Takes the lease. An agent of a version that knows no leases gives none, and asks for none.
     *
     * @param operation what for, as others shall read it
     * @throws CtlException exit code 9 while another operation holds it
     */
    public static HeldLease take(AgentClient client, String operation) {
        return take(client, operation, false);
    }

    /**
     * Takes the lease for a journalled operation, also from an earlier process of the same operation: the caller has
     * the lock of its journal, so that process is gone and need not be waited for.
     *
     * @param operation with its id
     */
    public static HeldLease reacquire(AgentClient client, String operation) {
        return take(client, operation, true);
    }

    /**
     * The lease that an earlier process of a journalled operation left, if it still exists, so that nobody has to wait
     * until it expires.
     *
     * @return empty also when no agent can tell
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
     * The leader refuses, but any agent tells who holds the lease, and one that has just started lags. So while what it tells
     * does not explain the refusal, both are asked again.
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
                // It may be this very request, whose answer was lost.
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

    /** The cluster, with this lease named in every call. */
    public AgentClient client() {
        return lease.isPresent() ? client.withLease(lease.getAsLong()) : client;
    }

    /**
     * Asks the cluster whether the lease is still this one, and renews it.
     *
     * @throws AgentException LEASE_LOST when it is not
     * @throws CtlException when that cannot be told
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
                // Renewing it twice does no harm: if the outcome is not known, it is renewed again.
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
                        // A lost lease shows at the next change, where it matters.
                    }
                },
                pauseMillis,
                pauseMillis,
                TimeUnit.MILLISECONDS);
    }

    /** Stops renewing the lease without releasing it: the cluster that gave it was stopped. */
    public void abandon() {
        renewal.shutdownNow();
    }

    /** Gives the lease back; where that fails it ends by itself. */
    @Override
    public void close() {
        renewal.shutdownNow();
        if (lease.isPresent()) {
            try {
                client().releaseLease();
            } catch (CtlException ignored) {
                // The change is done; the next operation waits for the TTL at most.
            }
        }
    }

    /** The name of this process that others see as the holder of a lease. */
    static final class LeaseHolder {
        private LeaseHolder() {}

        /** User, host and process, such as {@code alice@ops1 pid 4711}: enough to check whether it is still alive. */
        static String self() {
            return prefix() + ProcessHandle.current().pid();
        }

        /** Whether the holder is a process of the same user on this host, perhaps an earlier one. */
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
