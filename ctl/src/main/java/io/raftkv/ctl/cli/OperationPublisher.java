package io.raftkv.ctl.cli;

import static io.raftkv.util.ShellCommand.command;

import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.client.ClusterTag;
import io.raftkv.ctl.base.cluster.ClusterOperationRecords;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.HostLeases;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.JournalRecord;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationOutcome;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.Step;
import io.raftkv.ctl.base.journal.StepGuard;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Keeps an operation's shared records up to date while this process runs it, and stops the operation if another machine
 * has ended it. A record that cannot be written never stops an operation.
 */
final class OperationPublisher implements AutoCloseable {
    private static final Duration FIRST_ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

    private final Invocation invocation;
    private final OperationLeaseGuard lease;
    private final HostLeases hosts;
    private final boolean shared;
    private final boolean startsEpoch;
    private boolean verified;
    private boolean inCluster;

    OperationPublisher(
            Invocation invocation,
            OperationLeaseGuard lease,
            List<NodeEntry> hosts,
            boolean shared,
            boolean startsEpoch) {
        this.invocation = invocation;
        this.lease = lease;
        this.hosts = new HostLeases(
                new OperationCatalog(invocation).hostRecords(hosts),
                e -> invocation.warn("a host does not keep this operation's record: " + e.getMessage()));
        this.shared = shared;
        this.startsEpoch = startsEpoch;
    }

    /** Locks the hosts for a new operation, which no other machine can know yet. */
    void begin(Operation operation) {
        verified = true;
        hosts.claim(operation);
        if (shared && startsEpoch) {
            new OperationCatalog(invocation)
                    .readCluster()
                    .ifPresent(cluster -> hosts.preserve(cluster.operations().stream()
                            .filter(earlier -> earlier.ended().isPresent())
                            .toList()));
        }
    }

    /** Returns a guard that checks the lease, and then announces the step in the records. */
    StepGuard guard(LockedOperation open) {
        return (number, step) -> {
            if (shared) {
                announce(open, number, step);
            } else {
                lease.require(number, step);
            }
        };
    }

    private void announce(LockedOperation open, int number, Step step) throws IOException {
        boolean aborting = open.operation().aborting();
        for (Operation copy : currentCopies(open.operation(), () -> lease.require(number, step))) {
            open.catchUpWith(copy);
        }
        Operation current = open.operation();
        current.requireOpen();
        if (current.aborting() && !aborting) {
            throw CtlException.refused(
                    "another administrator has begun to roll back operation " + current.id(),
                    command("raftkvctl op abort %s", current.id()));
        }
        Operation next =
                aborting ? current : current.with(new JournalRecord.Intended(number, System.currentTimeMillis()));
        hosts.put(next);
        if (lease.expectsCluster()) {
            try {
                putInCluster(next);
            } catch (CtlException e) {
                invocation.output().verbose("the step was not recorded in the cluster: " + e.getMessage());
            }
        }
    }

    /**
     * Acquires the leases, and returns the copies that another machine may have changed. The cluster's copy is read once, because
     * the operation lease protects it from then on.
     */
    List<Operation> currentCopies(Operation operation, Runnable requireLease) {
        List<Operation> copies = new ArrayList<>(hosts.claim(operation));
        if (!copies.isEmpty()) {
            lease.onHostsLocked();
        }
        requireLease.run();
        if (!verified && lease.number().isPresent()) {
            onCluster(records -> {
                requireCurrent(records.client());
                records.copyOf(operation).ifPresent(copies::add);
            });
            verified = true;
        }
        return copies;
    }

    /** An agent that has applied this process's lease has also applied every write of the earlier holders. */
    private void requireCurrent(AgentClient agent) {
        if (agent.lease().lease() < lease.number().orElseThrow()) {
            throw CtlException.timeout(
                    "no up-to-date node reported whether another administrator has continued this operation",
                    "raftkvctl doctor");
        }
    }

    /**
     * Publishes the state in which this process leaves the operation.
     *
     * @return whether a record was written
     */
    boolean publish(Operation operation) {
        if (!shared || operation.ended().filter(JournalRecord.Ended::elsewhere).isPresent()) {
            return false;
        }
        Operation attributed = withFinisher(operation);
        boolean onHosts = false;
        try {
            onHosts = hosts.put(hosts.claim(operation).stream().reduce(attributed, Operation::mergedWith));
            if (operation.ended().isEmpty() && !lease.expectsCluster()) {
                return onHosts;
            }
            putInCluster(attributed);
        } catch (CtlException e) {
            reportUnpublished(operation, e);
            return onHosts;
        }
        if (operation.ended().isPresent()) {
            maintainRecords(operation.id());
        }
        return true;
    }

    private void reportUnpublished(Operation operation, CtlException cause) {
        String message = "the state of operation " + operation.id() + " was not recorded in the cluster ("
                + cause.getMessage() + ")";
        if (inCluster && operation.ended().isPresent()) {
            String verb = operation.ended().get().as() == OperationOutcome.DONE ? "resume" : "abort";
            invocation.warn(message + ", so other administrators may see it as unfinished; to record it: "
                    + command("raftkvctl op %s %s", verb, operation.id()));
        } else {
            invocation.output().verbose(message);
        }
    }

    private Operation withFinisher(Operation operation) {
        OperatorIdentity self = OperatorIdentity.of(invocation.environment());
        OperatorIdentity starter = operation.begun().operator();
        boolean takenOver = !self.user().equals(starter.user()) || !self.host().equals(starter.host());
        Optional<JournalRecord.Ended> end = operation
                .ended()
                .map(ended -> takenOver && ended.remark() == null
                        ? new JournalRecord.Ended(ended.as(), "taken over by " + self.describe(), ended.atMillis())
                        : ended);
        return new Operation(operation.begun(), operation.steps(), operation.aborting(), end, operation.lastMillis());
    }

    /** Merges with the stored copy, so that a process that has lost its lease does not erase another machine's progress. */
    private void putInCluster(Operation operation) {
        onCluster(records ->
                records.put(records.copyOf(operation).map(operation::mergedWith).orElse(operation)));
        inCluster = true;
    }

    /** Adds the outcomes that a restore has rewound or that this user could not publish, and applies the retention limit. */
    private void maintainRecords(String currentId) {
        try {
            List<Operation> preserved = startsEpoch ? hosts.preserved() : List.of();
            onCluster(records -> {
                List<Operation> recorded = records.list();
                recorded.stream()
                        .filter(other -> other.ended().isEmpty() && !other.id().equals(currentId))
                        .flatMap(other -> endedJournal(other).stream())
                        .forEach(records::put);
                Set<String> present =
                        recorded.stream().map(Operation::id).collect(Collectors.toCollection(HashSet::new));
                Optional<String> clusterId = records.client().cluster().map(ClusterTag::clusterId);
                for (Operation earlier : preserved) {
                    if (clusterId.equals(Optional.ofNullable(earlier.begun().clusterId()))
                            && present.add(earlier.id())) {
                        records.put(earlier);
                    }
                }
                records.prune();
            });
        } catch (CtlException e) {
            invocation.output().verbose("the records of earlier operations were not updated: " + e.getMessage());
        }
    }

    private Optional<Operation> endedJournal(Operation recorded) {
        try {
            return invocation
                    .journals()
                    .read(recorded.id())
                    .operation()
                    .filter(journal ->
                            journal.isSameAs(recorded) && journal.ended().isPresent());
        } catch (IOException | CtlException noJournal) {
            return Optional.empty();
        }
    }

    /** Uses any endpoint, and then the leader, because the operation may have stopped or removed that endpoint's node. */
    private void onCluster(Consumer<ClusterOperationRecords> requests) {
        try {
            requests.accept(new ClusterOperationRecords(invocation.client().withTimeout(FIRST_ATTEMPT_TIMEOUT)));
        } catch (CtlException e) {
            ClusterStatus status = invocation.clusterProbe().collect();
            if (!status.hasLeader()) {
                throw e;
            }
            requests.accept(new ClusterOperationRecords(invocation.agentOf(status.require(status.leader()))));
        }
    }

    @Override
    public void close() {
        hosts.close();
    }
}
