package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.api.ExitCode;
import io.raftkv.ctl.base.client.Deadline;
import io.raftkv.ctl.base.cluster.ClusterOperationRecords;
import io.raftkv.ctl.base.cluster.HeldLease;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.cluster.SharedOperations;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.host.HostException;
import io.raftkv.ctl.base.journal.Adoption;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.LeasePolicy;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationState;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Plan;
import io.raftkv.ctl.base.output.CommandReport;
import io.raftkv.ctl.base.output.CtlException;
import io.raftkv.ctl.base.output.HumanDuration;
import io.raftkv.ctl.base.remedy.Remedy;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Hands an operation over between machines. Another administrator's operation gets a journal on this machine, with the
 * same ID and progress, and is then resumed or rolled back like any other.
 */
public record OperationTakeover(Invocation invocation) {
    /** Exceeds the lease's TTL, which an election restarts. */
    private static final Duration EXPIRY_TIMEOUT = HeldLease.TTL.plusSeconds(15);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private OperationCatalog catalog() {
        return new OperationCatalog(invocation);
    }

    /**
     * Brings this machine's journal up to date before it is used, because another administrator may have continued the
     * operation.
     *
     * @param acts whether steps will be run or undone
     * @throws CtlException if another machine is running the operation, or may have finished it
     */
    public void reclaim(LockedOperation open, boolean acts) throws IOException {
        OperationConflicts conflicts = new OperationConflicts(invocation);
        SharedOperations shared = conflicts.catchUp(open);
        Deadline deadline = null;
        while (open.operation().ended().isEmpty()
                && shared.isClaimed(open.operation().id(), true)) {
            deadline = deadline == null ? announceWait(open.operation()) : deadline;
            pause(open.operation(), deadline);
            shared = conflicts.catchUp(open);
        }
        if (acts && open.operation().ended().isEmpty()) {
            requireNotOutdated(open.operation(), shared);
        }
    }

    private void requireNotOutdated(Operation operation, SharedOperations shared) {
        boolean restored = new OperationAdvice(invocation).isSuperseded(operation);
        // Unfinished records are never pruned, and they prevent later operations.
        boolean pruned = operation.begun().epoch() != null
                && shared.copyOf(operation).isEmpty()
                && shared.operations().stream()
                                .filter(other -> other.begun().atMillis() > operation.lastMillis())
                                .count()
                        >= ClusterOperationRecords.RECORDS_MAX / 2;
        if (restored || pruned) {
            throw CtlException.refused(
                    "operation " + operation.id() + " is out of date, because "
                            + (restored
                                    ? "the cluster has been restored or recovered"
                                    : "many other operations have run")
                            + " since it began; nothing was changed",
                    OperationAdvice.abandon(operation).steps());
        }
    }

    /** Waits until the lease of an operation's last process has expired, and returns the operation's state then. */
    public Operation awaitIdle(KnownOperation known, List<NodeEntry> hosts) {
        KnownOperation current = known;
        if (current.state() == OperationState.RUNNING && !invocation.isDryRun()) {
            Deadline deadline = announceWait(known.operation());
            while (current.state() == OperationState.RUNNING) {
                pause(known.operation(), deadline);
                current = catalog().find(known.id(), hosts).orElse(current);
            }
        }
        return current.operation();
    }

    private Deadline announceWait(Operation operation) {
        Duration timeout = Collections.min(List.of(EXPIRY_TIMEOUT, invocation.timeoutOr(EXPIRY_TIMEOUT)));
        invocation.info("another machine holds the lease of operation " + operation.id() + "; waiting up to "
                + HumanDuration.format(timeout) + " for it to expire");
        return Deadline.in(timeout);
    }

    private void pause(Operation operation, Deadline deadline) {
        if (deadline.isExpired()) {
            throw new CtlException(
                    ExitCode.LOCKED,
                    "another machine still holds the lease of operation " + operation.id() + " ("
                            + operation.begun().title() + "); nothing was changed",
                    "wait for the operation to finish; to see its progress: "
                            + command("raftkvctl op show %s", operation.id()));
        }
        deadline.pause(POLL_INTERVAL);
        invocation.clusterProbe().collect(); // The leader may have changed.
    }

    /** Returns another administrator's unfinished operation of this kind, once no process is running it. */
    public Optional<Operation> findUnfinished(OperationKind<?> kind, List<NodeEntry> hosts) {
        Predicate<KnownOperation> matches = known -> known.isUnfinished()
                && !known.local()
                && known.operation().begun().kind().equals(kind.name());
        if (!kind.startsEpoch()
                && invocation.latestStatus().hasLeader()
                && catalog().list().stream().noneMatch(matches)) {
            return Optional.empty(); // An ordinary command does not wait for unreachable hosts.
        }
        return catalog().list(hosts).stream()
                .filter(matches)
                .findFirst()
                .map(known -> requireStillOpen(awaitIdle(known, hosts)));
    }

    private static Operation requireStillOpen(Operation operation) {
        if (operation.ended().isPresent()) {
            throw new CtlException(
                    ExitCode.LOCKED,
                    "operation " + operation.id() + " (" + operation.begun().title()
                            + ") was still running, and has now ended; this command changed nothing",
                    "check whether the command is still needed: " + command("raftkvctl op show %s", operation.id()));
        }
        return operation;
    }

    /** See {@link Change#takeOverOr}. */
    Optional<Change> finishUnfinished(OperationKind<?> kind, Adoption adoption) throws IOException {
        OperationConflicts conflicts = new OperationConflicts(invocation);
        if (!invocation.isDryRun()) {
            conflicts.requireNoneOfThisUser("context " + invocation.context().name());
        }
        Optional<Operation> unfinished =
                findUnfinished(kind, invocation.context().nodes());
        if (unfinished.isPresent()) {
            return Optional.of(finish(kind, unfinished.get(), adoption, () -> {}));
        }
        if (!invocation.isDryRun()) {
            conflicts.requireNoneOfOthers(kind, List.of());
        }
        return Optional.empty();
    }

    /**
     * Returns the change that takes an operation over for a repeated command, and prints the result.
     *
     * @param onConfirmed runs before the first change
     */
    public Change finish(OperationKind<?> kind, Operation recorded, Adoption adoption, Runnable onConfirmed)
            throws IOException {
        if (recorded.aborting()) {
            throw conflict(recorded);
        }
        return takeOver(recorded, adoption, onConfirmed, printing(kind::conclude));
    }

    /** Returns the change that resumes an operation with only the inventory as input. */
    public Change resume(Operation recorded, Function<Operation, CommandReport> result) throws IOException {
        if (recorded.aborting()) {
            throw conflict(recorded);
        }
        return takeOver(recorded, adoption(recorded), () -> {}, printing(result));
    }

    private Function<Operation, ExitCode> printing(Function<Operation, CommandReport> result) {
        return done -> {
            invocation.print(result.apply(done));
            return ExitCode.OK;
        };
    }

    /** See {@link OperationKind#concludeElsewhere}. The record must be on a host, where only root can write it. */
    public List<String> conclude(Operation done) throws IOException {
        Optional<OperationKind<?>> kind = invocation.findKind(done).filter(OperationKind::startsEpoch);
        if (kind.isEmpty()) {
            return List.of();
        }
        Operation verified;
        try {
            Operation onHost = hostRecord(done)
                    .filter(copy -> !copy.begun().parameters().isEmpty())
                    .orElseThrow(() -> Adoption.mismatch(done, "no reachable host has its parameters"));
            Adoption adoption = adoption(done);
            Adoption.require(onHost.state(false) == OperationState.DONE, done, "its outcome on the hosts");
            Adoption.require(adoption.missingInput(onHost).isEmpty(), done, "its inputs");
            verified = onHost.withParameters(adoption.parameters(onHost));
        } catch (CtlException unverified) {
            invocation.output().verbose(unverified.getMessage());
            invocation.warn("this machine cannot verify the record of operation " + done.id()
                    + ", so it has not recorded the operation or created a final backup in any repository; "
                    + done.begun().operator().describe() + " can do that: "
                    + command("raftkvctl op resume %s", done.id()));
            return List.of();
        }
        return kind.get().concludeElsewhere(verified);
    }

    private Optional<Operation> hostRecord(Operation recorded) {
        return catalog().readHosts(invocation.context().nodes()).copyOf(recorded);
    }

    /** Returns the change that rolls an operation back with only the inventory as input. */
    public Change abort(Operation recorded, Function<Operation, ExitCode> conclusion) throws IOException {
        JournalRecord abort =
                new JournalRecord.AbortBegun(OperatorIdentity.of(invocation.environment()), System.currentTimeMillis());
        return takeOver(recorded.with(abort), adoption(recorded), () -> {}, conclusion);
    }

    private Adoption adoption(Operation recorded) {
        return invocation
                .findKind(recorded)
                .flatMap(OperationKind::adoption)
                .orElseThrow(() -> CtlException.refused(
                        "operation " + recorded.id() + " (" + recorded.begun().title()
                                + ") can be resumed or rolled back only by "
                                + recorded.begun().operator().describe(),
                        OperationAdvice.abandon(recorded).steps()));
    }

    private CtlException conflict(Operation recorded) {
        return new OperationAdvice(invocation).conflict(new KnownOperation(recorded, recorded.state(false), false));
    }

    private Change takeOver(
            Operation recorded, Adoption adoption, Runnable onConfirmed, Function<Operation, ExitCode> conclusion)
            throws IOException {
        OperationKind<?> kind = invocation.kindOf(recorded);
        OperationRunner runner = new OperationRunner(invocation);
        Operation adopted = adopt(kind, recorded, adoption);
        if (!invocation.isDryRun()) {
            new OperationConflicts(invocation)
                    .requireNoneOfThisUser(adopted.begun().subject());
        }
        Plan plan = runner.check(
                adopted,
                () -> adopted.aborting()
                        ? OperationPlans.checkedRollback(kind, adopted)
                        : OperationPlans.resume(kind, adopted));
        invocation.info("operation " + adopted.id() + " was started by "
                + adopted.begun().operator().describe() + ", according to its record");
        return Change.printing(invocation, plan, Consent.TAKEOVER, () -> {
            onConfirmed.run();
            Operation ended;
            try (LockedOperation open = runner.store().begin(adopted)) {
                ended = adopted.aborting() ? runner.abort(kind, open) : runner.resume(kind, open);
            }
            return conclusion.apply(ended);
        });
    }

    private Operation adopt(OperationKind<?> kind, Operation recorded, Adoption adoption) throws IOException {
        if (kind.startsEpoch()) {
            Adoption.require(
                    hostRecord(recorded)
                            .filter(copy -> copy.begun().equals(recorded.begun()))
                            .isPresent(),
                    recorded,
                    "no reachable host in the inventory has the record");
        }
        try {
            Optional<Remedy> missing = adoption.missingInput(recorded);
            if (missing.isPresent()) {
                throw CtlException.refused(
                        "operation " + recorded.id() + " (" + recorded.begun().title()
                                + ") was started on another machine, so you have to name its inputs yourself; nothing was changed",
                        (recorded.aborting() ? OperationAdvice.abandon(recorded) : missing.get()).steps());
            }
            return recorded.adoptedAs(
                    kind.rebuild(recorded.withParameters(adoption.parameters(recorded))),
                    invocation.context().name());
        } catch (HostException e) {
            throw e.isUnreachable()
                    ? new HostException(
                            e.problem(),
                            e.getMessage(),
                            "if the host is permanently lost: "
                                    + command("raftkvctl op abort --as-it-stands %s", recorded.id())
                                    + "\nthen: raftkvctl doctor\notherwise, bring the host back")
                    : e;
        } catch (CtlException e) {
            throw e;
        } catch (RuntimeException malformed) {
            invocation.output().verbose("the record is malformed: " + malformed);
            throw Adoption.mismatch(recorded, "its parameters are missing or malformed");
        }
    }

    /** Closes the records of an operation without running any step. */
    public Operation abandon(Operation recorded) {
        List<NodeEntry> hosts = Parallel.filter(
                invocation.context().nodes(),
                node -> catalog().readHosts(List.of(node)).copyOf(recorded).isPresent());
        invocation.operation(recorded.id());
        LeasePolicy policy = new LeasePolicy(step -> true, !hosts.isEmpty(), false);
        try (OperationLeaseGuard lease = new OperationLeaseGuard(
                        invocation, policy, recorded.id(), recorded.begun().title());
                OperationPublisher publisher = new OperationPublisher(invocation, lease, hosts, true, false)) {
            Operation current =
                    publisher.currentCopies(recorded, lease::acquire).stream().reduce(recorded, Operation::mergedWith);
            current.requireOpen();
            Operation ended = current.with(new OperationRunner(invocation).abandonment());
            if (!publisher.publish(ended)) {
                throw CtlException.failure(
                        "the record of operation " + recorded.id() + " may not have been updated", "raftkvctl doctor");
            }
            return ended;
        }
    }
}
