package io.raftkv.ctl.cli;

import io.raftkv.api.ErrorCode;
import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.AgentException;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepPermit;
import io.raftkv.ctl.base.output.CtlException;
import java.time.Duration;
import java.util.Optional;

/**
 * The lease that a journalled operation holds while it changes its cluster. It is checked before each step; while it is
 * held, {@link Invocation#client} names it in every call. If it is lost, the operation stops before its next step.
 */
final class OperationLeaseGuard implements StepPermit, AutoCloseable {
    private static final int TITLE_MAX = 160;
    /** A cluster that has a majority has a leader by then. */
    private static final Duration ELECTION_MAX = Duration.ofSeconds(10);

    private static final Duration RECLAIM_TIMEOUT = Duration.ofSeconds(3);

    private final Invocation invocation;
    private final LeasePolicy policy;
    private final String id;
    private final String operation;
    private Optional<HeldLease> held = Optional.empty();
    private boolean missingLeaseReported;

    OperationLeaseGuard(Invocation invocation, LeasePolicy policy, String id, String title) {
        this.invocation = invocation;
        this.policy = policy;
        this.id = id;
        this.operation =
                (title.length() > TITLE_MAX ? title.substring(0, TITLE_MAX) : title) + " (operation " + id + ")";
    }

    /** Called before an operation is resumed or ended: takes over the lease that a killed process may have left. */
    void reclaim() {
        held = HeldLease.reclaim(invocation.client().withTimeout(RECLAIM_TIMEOUT), operation);
        held.ifPresent(invocation::useLease);
    }

    /** @throws CtlException exit code 9 when somebody else has it, or took it over */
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
                    "operation " + id + " lost its lease and stopped before '" + step.name() + "': " + e.getMessage(),
                    "raftkvctl lease show; once the other operation has ended: raftkvctl op resume " + id,
                    e);
        }
    }

    private void acquire() {
        // One of its own: a client remembers the epoch that it saw, and a restore founds the next one.
        AgentClient fresh = invocation.client().withTimeout(acquireTimeout());
        try {
            HeldLease lease = HeldLease.reacquire(fresh, operation);
            held = Optional.of(lease);
            invocation.useLease(lease);
        } catch (CtlException e) {
            continueWithoutLease(e);
        }
    }

    private static boolean isLeaseLost(CtlException e) {
        return e instanceof AgentException known && known.errorCode() == ErrorCode.LEASE_LOST;
    }

    /**
     * A cluster that is down gives no lease and needs none, and its nodes still have to be started again.
     *
     * @throws CtlException the one given, when this operation is for living clusters only, or the cluster lives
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

    /** If the cluster may be lost, the wait for it is shorter than for one that should be alive. */
    private Duration acquireTimeout() {
        Duration given = invocation.timeout();
        return policy.withoutCluster() && given.compareTo(ELECTION_MAX) > 0 ? ELECTION_MAX : given;
    }

    /** No agent answers, or not in time, or no node leads: a restore may be needed in each of these cases. */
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
