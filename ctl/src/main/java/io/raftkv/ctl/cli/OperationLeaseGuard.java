package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.cluster.OperationClaim;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepGuard;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds the operation lease while a journaled operation changes its cluster. The lease is checked before each step, and
 * the operation stops if it was lost. While it is held, {@link Invocation#client} sends it with every request.
 */
final class OperationLeaseGuard implements StepGuard, AutoCloseable {

    /** A cluster with a quorum elects a leader within this time. */
    private static final Duration ELECTION_MAX = Duration.ofSeconds(10);

    private static final Duration RECLAIM_TIMEOUT = Duration.ofSeconds(3);

    private final Invocation invocation;
    private final LeasePolicy policy;
    private final String id;
    private final String operation;
    private Optional<HeldLease> held = Optional.empty();
    private boolean missingLeaseReported;
    private boolean hostsLocked;

    OperationLeaseGuard(Invocation invocation, LeasePolicy policy, String id, String title) {
        this.invocation = invocation;
        this.policy = policy;
        this.id = id;
        this.operation = OperationClaim.leaseText(title, id);
    }

    /** See {@link HeldLease#inherit}. */
    void onHostsLocked() {
        hostsLocked = true;
    }

    /** Returns the number of the lease, if it is held. */
    Optional<Long> number() {
        return held.map(HeldLease::number);
    }

    /** Returns whether the cluster is expected to accept writes at this point of the operation. */
    boolean expectsCluster() {
        return held.isPresent() || (policy.kept() && !missingLeaseReported);
    }

    /** Takes over any lease left by a killed process. Called before an operation is resumed or ended. */
    void reclaim() {
        if (invocation.client().endpoints().size() > 1) {
            invocation.clusterProbe().collect(); // makes the client try unresponsive nodes last
        }
        Duration timeout = invocation.timeoutOr(RECLAIM_TIMEOUT);
        held = HeldLease.reclaim(invocation.client().withTimeout(timeout), operation, owner());
        held.ifPresent(invocation::useLease);
    }

    /**
     * Acquires or checks the lease if the step needs it.
     *
     * @throws CtlException with exit code 9 if another process holds the lease or has taken it over
     */
    @Override
    public void require(int number, Step step) {
        if (!policy.steps().test(number)) {
            if (!policy.kept()) {
                abandon();
            }
            return;
        }
        if (held.isEmpty()) {
            acquire();
            return;
        }
        try {
            held.get().requireValid();
        } catch (CtlException e) {
            if (!isLeaseLost(e)) {
                continueWithoutLease(e);
                return;
            }
            throw new CtlException(
                    ExitCode.LOCKED,
                    "operation " + id + " lost its lease and stopped before '" + step.description() + "': "
                            + e.getMessage(),
                    "raftkvctl lease show; once the other operation has ended: "
                            + command("raftkvctl op resume %s", id),
                    e);
        }
    }

    void acquire() {
        // Use a separate client, because a client caches the epoch it has seen and a restore starts a new one.
        AgentClient fresh = invocation.client().withTimeout(acquireTimeout());
        try {
            HeldLease lease = hostsLocked
                    ? HeldLease.inherit(fresh, operation, owner())
                    : HeldLease.reacquire(fresh, operation, owner());
            held = Optional.of(lease);
            invocation.useLease(lease);
        } catch (CtlException e) {
            continueWithoutLease(e);
        }
    }

    private String owner() {
        return invocation.journals().owner();
    }

    private static boolean isLeaseLost(CtlException e) {
        return e instanceof AgentException known && known.errorCode() == ErrorCode.LEASE_LOST;
    }

    /**
     * Continues without a lease. A cluster that is down cannot grant one and needs none, but its nodes must still be
     * restarted.
     *
     * @throws CtlException the given exception, if the operation requires a running cluster or the cluster is available
     */
    private void continueWithoutLease(CtlException cause) {
        if (!policy.withoutCluster() || !isClusterUnavailable(cause)) {
            throw cause;
        }
        abandon();
        if (!missingLeaseReported) {
            invocation.info("continuing without a lease: " + cause.getMessage()
                    + "; the cluster is unavailable, so nothing prevents another operation from starting at the"
                    + " same time");
            missingLeaseReported = true;
        }
    }

    /** Returns the timeout for acquiring the lease, which is capped if the cluster is allowed to be down. */
    private Duration acquireTimeout() {
        Duration given = invocation.timeout();
        return policy.withoutCluster() && given.compareTo(ELECTION_MAX) > 0 ? ELECTION_MAX : given;
    }

    /** Returns whether the cluster is unreachable, timed out or has no leader. Each case may call for a restore. */
    private static boolean isClusterUnavailable(CtlException e) {
        return e.exitCode() == ExitCode.NO_LEADER
                || e.exitCode() == ExitCode.TIMEOUT
                || e.code().equals("UNREACHABLE");
    }

    private void abandon() {
        held.ifPresent(lease -> {
            lease.abandon();
            invocation.output().verbose("the lease is unavailable because the cluster is down");
        });
        held = Optional.empty();
        invocation.clearLease();
    }

    @Override
    public void close() {
        held.ifPresent(HeldLease::close);
        held = Optional.empty();
        invocation.clearLease();
    }
}
