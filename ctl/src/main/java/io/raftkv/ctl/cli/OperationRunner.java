package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.cluster.RunningNodeUnreachableException;
import io.raftkv.ctl.base.context.StateDirectoryLocator;
import io.raftkv.ctl.base.journal.ExecutionOutcome;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.JournalRetention;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationExecutor;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Procedure;
import io.raftkv.ctl.base.journal.StepPhase;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.GracefulStopHandler;
import io.raftkv.ctl.base.output.Output;
import io.raftkv.disk.LocalDisk;
import io.raftkv.util.ErrorMessages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Runs, resumes and aborts journaled operations. It shows each step's progress and explains how to continue after a
 * failure.
 */
public final class OperationRunner {
    private final Invocation invocation;
    private final Output output;
    private final OperationStore store;
    private final OperatorIdentity operator;

    public OperationRunner(Invocation invocation) {
        this.invocation = invocation;
        this.output = invocation.output();
        this.store = store(invocation.environment());
        this.operator = OperatorIdentity.of(invocation.environment());
    }

    public static OperationStore store(Map<String, String> environment) {
        Path directory = StateDirectoryLocator.of(environment).resolve("ops");
        return new OperationStore(new LocalDisk(), directory, Clock.systemUTC(), JournalRetention.DEFAULT);
    }

    public OperationStore store() {
        return store;
    }

    /** Runs a procedure to completion, under a new operation ID. */
    public Operation execute(OperationKind<?> kind, Procedure procedure) throws IOException {
        return execute(kind, procedure, store.newId());
    }

    public Operation execute(OperationKind<?> kind, Procedure procedure, String id) throws IOException {
        return execute(kind, procedure, id, () -> {});
    }

    /** @param beforeStart runs once the plan has been checked under the lease */
    public <P> Operation execute(OperationKind<P> kind, Procedure procedure, String id, Runnable beforeStart)
            throws IOException {
        P parameters = kind.parameters(procedure);
        allowNewCluster(kind, parameters);
        boolean shared = kind.isShared(parameters);
        Optional<Long> epoch =
                shared ? Optional.ofNullable(invocation.latestStatus().epoch()) : Optional.empty();
        Operation operation = Operation.begin(JournalRecord.Begun.of(
                procedure,
                id,
                invocation.context().name(),
                operator,
                CtlVersion.text(),
                System.currentTimeMillis(),
                invocation.parentCommand(),
                epoch));
        OperationConflicts conflicts = new OperationConflicts(invocation);
        try (OperationLeaseGuard lease = lease(kind, operation);
                OperationPublisher publisher = publisher(kind, operation, lease)) {
            conflicts.requireNoneOfThisUser(procedure.subject());
            lease.require(1, procedure.steps().get(0));
            invocation.recheckPlan(lease.number().isPresent());
            if (shared) {
                conflicts.requireNoneOfOthers(kind, new OperationCatalog(invocation).recordingHosts(kind, parameters));
            }
            beforeStart.run();
            publisher.begin(operation);
            try (LockedOperation open = store.begin(operation)) {
                output.verbose("operation " + id + ": " + procedure.title());
                return run(kind, procedure, open, publisher);
            }
        }
    }

    private <P> void allowNewCluster(OperationKind<P> kind, P parameters) {
        if (kind.replacesCluster(parameters)) {
            invocation.allowAnyCluster();
        }
    }

    private <P> Procedure rebuild(OperationKind<P> kind, Operation operation) throws IOException {
        allowNewCluster(kind, kind.parameters(operation));
        return check(operation, () -> kind.rebuild(operation));
    }

    private <P> OperationLeaseGuard lease(OperationKind<P> kind, Operation operation) {
        return lease(kind.lease(kind.parameters(operation)), operation);
    }

    private OperationLeaseGuard lease(LeasePolicy policy, Operation operation) {
        invocation.operation(operation.id());
        return new OperationLeaseGuard(
                invocation, policy, operation.id(), operation.begun().title());
    }

    private <P> OperationPublisher publisher(OperationKind<P> kind, Operation operation, OperationLeaseGuard lease) {
        P parameters = kind.parameters(operation);
        return new OperationPublisher(
                invocation,
                lease,
                new OperationCatalog(invocation).recordingHosts(kind, parameters),
                kind.isShared(parameters),
                kind.startsEpoch());
    }

    /** Runs a read-only check that precedes a resume or rollback, and explains a failure that an unreachable host has caused. */
    public <T> T check(Operation operation, Change.Action<T> check) throws IOException {
        try {
            return check.run();
        } catch (CtlException e) {
            boolean local = store.list().stream().anyMatch(stored -> stored.id().equals(operation.id()));
            throw new OperationAdvice(invocation)
                    .explainLostHost(operation, local, e)
                    .orElse(e);
        }
    }

    /** Resumes an interrupted operation; does nothing for one that is already done. */
    public Operation resume(OperationKind<?> kind, LockedOperation open) throws IOException {
        if (hasEndedAs(OperationOutcome.DONE, open)) {
            publishEnd(open.operation());
            output.done("operation " + open.operation().id() + " is already done");
            if (!open.operation().ended().orElseThrow().elsewhere()) {
                kind.cleanUp(open.operation());
            }
            return open.operation();
        }
        Procedure procedure = rebuild(kind, open.operation());
        open.append(new JournalRecord.Resumed(operator, System.currentTimeMillis()));
        try (OperationLeaseGuard lease = lease(kind, open.operation());
                OperationPublisher publisher = publisher(kind, open.operation(), lease)) {
            lease.reclaim();
            return run(kind, procedure, open, publisher);
        }
    }

    private <P> Operation run(
            OperationKind<P> kind, Procedure procedure, LockedOperation open, OperationPublisher publisher)
            throws IOException {
        String id = open.operation().id();
        Operation initial = open.operation();
        try (GracefulStopHandler stop = new GracefulStopHandler(output);
                OperationProgressPrinter progress = new OperationProgressPrinter(output)) {
            OperationExecutor run =
                    new OperationExecutor(procedure, open, progress, stop, publisher.guard(open), Clock.systemUTC());
            try {
                requireEnded(run.execute(), id, "resume");
            } catch (IOException | RuntimeException e) {
                OptionalInt failed = run.failedStep();
                if (failed.isPresent() && shouldRollBack(kind, initial, open.operation(), failed.getAsInt(), e)) {
                    Optional<CtlException> partial = rollBack(run, open, failed.getAsInt(), e);
                    if (partial.isPresent()) {
                        throw partial.get();
                    }
                }
                throw e;
            }
        } catch (IOException | RuntimeException e) {
            reportFailure(open.operation(), open.operation().aborting(), publisher, e);
            throw e;
        }
        publisher.publish(open.operation());
        if (kind.replacesCluster(kind.parameters(procedure))) {
            invocation.adoptCluster();
        }
        cleanUp(kind, open.operation());
        return open.operation();
    }

    /** Cleans up and only warns on failure, because leftover empty directories should not fail a finished operation. */
    private void cleanUp(OperationKind<?> kind, Operation done) {
        try {
            kind.cleanUp(done);
        } catch (IOException | CtlException e) {
            output.warn("cleanup failed (" + ErrorMessages.of(e) + "); try again: "
                    + command("raftkvctl op resume %s", done.id()));
        }
    }

    /**
     * Returns whether to roll back automatically. If only a check failed, for example because a host was briefly
     * unreachable or an agent is running, the operation stays resumable, unless it has just stopped the nodes and must
     * restart them. It is never rolled back if unreachable nodes may be serving clients.
     */
    private static boolean shouldRollBack(
            OperationKind<?> kind, Operation initial, Operation current, int failed, Exception cause) {
        boolean acted = current.steps().get(failed - 1).progress() == StepPhase.FAILED;
        boolean inUse = cause instanceof CtlException known && known.exitCode() == ExitCode.LOCKED;
        boolean justStopped = initial.isWithoutEffect() && kind.hasStoppedNodes(current);
        return current.ended().isEmpty()
                && !(cause instanceof RunningNodeUnreachableException)
                && (acted || justStopped && !inUse)
                && kind.rollsBackOnFailure(initial, failed, acted);
    }

    /**
     * Rolls back after a failed step.
     *
     * @return an exception that reports the rollback if other steps had started; otherwise empty, because the original
     *     failure is sufficient
     */
    private Optional<CtlException> rollBack(OperationExecutor run, LockedOperation open, int failed, Exception cause)
            throws IOException {
        boolean partial =
                open.operation().steps().stream().anyMatch(step -> step.mayHaveActed() && step.number() != failed);
        output.info("this step failed: " + ErrorMessages.of(cause));
        output.info("rolling back the operation");
        try {
            requireEnded(run.rollBack(operator), open.operation().id(), "abort");
        } catch (IOException | RuntimeException e) {
            e.addSuppressed(cause);
            throw e;
        }
        if (!partial) {
            return Optional.empty();
        }
        return Optional.of(new CtlException(
                ExitCode.ROLLED_BACK,
                ErrorMessages.of(cause) + "; all changes were rolled back",
                cause instanceof CtlException known ? known.remedySteps().orElse(null) : null,
                cause));
    }

    /** Rolls the operation back, unless it was already aborted. */
    public Operation abort(OperationKind<?> kind, LockedOperation open) throws IOException {
        String id = open.operation().id();
        if (hasEndedAs(OperationOutcome.ABORTED, open)) {
            publishEnd(open.operation());
            output.done("operation " + id + " was already aborted");
            kind.afterRollback(open.operation());
            return open.operation();
        }
        Procedure procedure = rebuild(kind, open.operation());
        try (GracefulStopHandler stop = new GracefulStopHandler(output);
                OperationProgressPrinter progress = new OperationProgressPrinter(output);
                OperationLeaseGuard lease = lease(kind, open.operation());
                OperationPublisher publisher = publisher(kind, open.operation(), lease)) {
            try {
                lease.reclaim();
                OperationExecutor run = new OperationExecutor(
                        procedure, open, progress, stop, publisher.guard(open), Clock.systemUTC());
                requireEnded(run.rollBack(operator), id, "abort");
            } catch (IOException | RuntimeException e) {
                reportFailure(open.operation(), true, publisher, e);
                throw e;
            }
            publisher.publish(open.operation());
        }
        kind.afterRollback(open.operation());
        return open.operation();
    }

    /** Marks the operation as failed without rolling anything back. */
    public Operation abandon(LockedOperation open) throws IOException {
        if (!hasEndedAs(OperationOutcome.FAILED, open)) {
            open.append(abandonment());
        }
        publishEnd(open.operation());
        return open.operation();
    }

    JournalRecord.Ended abandonment() {
        return new JournalRecord.Ended(
                OperationOutcome.FAILED, "abandoned by " + operator.describe(), System.currentTimeMillis());
    }

    /** Publishes the outcome and releases the leases, because the operation's last process may have been killed first. */
    private void publishEnd(Operation ended) {
        try (OperationLeaseGuard lease = lease(LeasePolicy.ALL_STEPS, ended)) {
            lease.reclaim();
            invocation.findKind(ended).ifPresent(kind -> {
                try (OperationPublisher publisher = publisher(kind, ended, lease)) {
                    publisher.publish(ended);
                }
            });
        }
    }

    /**
     * Publishes a failure and explains how to continue.
     *
     * @throws CtlException the failure with another remedy, if the operation needs a host that is unreachable or was reinstalled
     */
    private void reportFailure(Operation operation, boolean aborting, OperationPublisher publisher, Exception cause) {
        if (operation.ended().isPresent() || CtlException.exitCodeOf(cause) != ExitCode.LOCKED) {
            publisher.publish(operation);
        }
        Optional<CtlException> lostHost = new OperationAdvice(invocation).explainLostHost(operation, true, cause);
        if (lostHost.isPresent()) {
            output.info("operation " + operation.id() + (aborting ? " is not rolled back" : " is not finished"));
            throw lostHost.get();
        }
        printRecoveryHint(operation, aborting, cause);
    }

    /**
     * Returns true if the operation ended in the given way, or false if it is still open.
     *
     * @throws CtlException if it ended in another way
     */
    private static boolean hasEndedAs(OperationOutcome operationOutcome, LockedOperation open) {
        if (open.operation()
                .ended()
                .filter(ended -> ended.as() == operationOutcome)
                .isPresent()) {
            return true;
        }
        open.operation().requireOpen();
        return false;
    }

    /** Prints how to resume or abort, except after an interruption, whose error already includes this hint. */
    private void printRecoveryHint(Operation operation, boolean aborting, Exception cause) {
        if (operation.ended().isEmpty() && CtlException.exitCodeOf(cause) != ExitCode.INTERRUPTED) {
            String id = operation.id();
            String state = aborting
                    ? " is not rolled back; try again: "
                    : " is not finished; after you fix the cause, resume: " + command("raftkvctl op resume %s", id)
                            + "   roll back: ";
            output.info("operation " + id + state + command("raftkvctl op abort %s", id));
        }
    }

    private static void requireEnded(ExecutionOutcome outcome, String id, String verb) {
        if (outcome == ExecutionOutcome.STOPPED) {
            throw new CtlException(
                    ExitCode.INTERRUPTED,
                    "stopped between two steps",
                    command("raftkvctl op %s %s", verb, id)
                            + (verb.equals("resume") ? ", or " + command("raftkvctl op abort %s", id) : ""));
        }
    }
}
