package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.cluster.LeaseRequest;
import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.util.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * Holds the operation lease, which grants the right to change a cluster, until closed. A failed renewal is retried at
 * the next interval. If the lease is lost in the meantime, the agents protect the cluster by rejecting the next change.
 */
public final class HeldLease implements AutoCloseable {
    /** The time for which a lease outlives a killed raftkvctl process. Tests of its expiry set the property. */
    public static final Duration TTL = Duration.ofSeconds(Long.getLong("raftkv.leaseSeconds", 30));

    private static final int RENEWALS_PER_TTL = 3;
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    private static final int ACQUIRE_ATTEMPTS_MAX = 5;

    private final AgentClient client;
    private final long lease;
    private final ScheduledExecutorService renewal;

    private HeldLease(AgentClient client, long lease) {
        this.client = client;
        this.lease = lease;
        this.renewal = Executors.newSingleThreadScheduledExecutor(DaemonThreads.factory("lease-renewal"));
    }

    /**
     * Acquires the lease.
     *
     * @param operation the description shown to other users
     * @throws CtlException with exit code 9 if another operation holds the lease
     */
    public static HeldLease take(AgentClient client, String operation) {
        String self = LeaseHolder.self();
        return take(client, self, operation, (holder, text) -> holder.equals(self) && text.equals(operation));
    }

    /**
     * Acquires the lease for a journaled operation, taking it over from an earlier process of the same operation if
     * necessary. The caller holds the journal lock, so that process has exited.
     *
     * @param operation the operation's description, including its ID
     * @param owner identifies the state directory that has the journal
     */
    public static HeldLease reacquire(AgentClient client, String operation, String owner) {
        return take(
                client,
                LeaseHolder.self(owner),
                operation,
                (holder, text) -> LeaseHolder.belongsTo(holder, owner) && text.equals(operation));
    }

    /**
     * Acquires the lease for a journaled operation, taking it over from any machine that ran the same operation. The caller
     * holds the {@link HostLeases}, so that machine has stopped. A cluster that a rollback restarts still has its lease.
     */
    public static HeldLease inherit(AgentClient client, String operation, String owner) {
        return take(
                client,
                LeaseHolder.self(owner),
                operation,
                (holder, text) -> OperationClaim.idIn(text).equals(OperationClaim.idIn(operation)));
    }

    /**
     * Takes over a lease left by an earlier process of a journaled operation, so that other operations need not wait
     * for it to expire.
     *
     * @return empty if there is no such lease or no agent can report it
     */
    public static Optional<HeldLease> reclaim(AgentClient client, String operation, String owner) {
        try {
            LeaseResponse existing = LeaseAdminClient.read(client);
            boolean ours = existing.held()
                    && operation.equals(existing.operation())
                    && LeaseHolder.belongsTo(existing.holder(), owner);
            return ours ? Optional.of(reacquire(client, operation, owner)) : Optional.empty();
        } catch (CtlException ignored) {
            return Optional.empty();
        }
    }

    private static HeldLease take(
            AgentClient client, String self, String operation, BiPredicate<String, String> isOurs) {
        HeldLease held = new HeldLease(client, acquire(client, self, operation, isOurs));
        held.scheduleRenewal();
        return held;
    }

    /**
     * Requests the lease. The holder is taken from the leader's rejection, because an agent that is replaying its log or
     * joining would report an earlier holder.
     *
     * @param isOurs tests the holder and the operation of a lease that may be taken over
     */
    private static long acquire(AgentClient client, String self, String operation, BiPredicate<String, String> isOurs) {
        Long takeOver = null;
        for (int attempt = 1; ; attempt++) {
            try {
                return client.acquireLease(new LeaseRequest(self, operation, TTL.toMillis(), takeOver))
                        .lease();
            } catch (AgentException e) {
                // This process is the holder if an earlier attempt succeeded, but its response was lost.
                boolean ours = e.detail("lease").matches("\\d{1,18}")
                        && isOurs.test(e.detail("holder"), e.detail("operation"));
                if (attempt == ACQUIRE_ATTEMPTS_MAX || !(ours || e.errorCode() == ErrorCode.OUTCOME_UNKNOWN)) {
                    throw e;
                }
                takeOver = ours ? Long.valueOf(e.detail("lease")) : null;
            }
        }
    }

    public long number() {
        return lease;
    }

    /** Returns a client that sends this lease with every request. */
    public AgentClient client() {
        return client.withLease(lease);
    }

    /**
     * Verifies that this lease is still valid, and renews it.
     *
     * @throws AgentException with LEASE_LOST if the lease was lost
     * @throws CtlException if the lease's state cannot be determined
     */
    public void requireValid() {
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
        try {
            client().releaseLease();
        } catch (CtlException ignored) {
            // The change is complete, and the next operation waits at most one TTL.
        }
    }
}
