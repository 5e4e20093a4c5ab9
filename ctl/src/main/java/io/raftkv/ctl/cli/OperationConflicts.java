package io.raftkv.ctl.cli;

import io.raftkv.ctl.base.cluster.SharedOperations;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.StoredOperation;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Keeps a command from starting while an earlier operation is unfinished. */
public record OperationConflicts(Invocation invocation) {
    /**
     * Checks this user's journals, after closing those that another administrator has ended.
     *
     * @throws CtlException if an unfinished operation has this subject
     */
    public void requireNoneOfThisUser(String subject) throws IOException {
        OperationStore store = invocation.journals();
        for (StoredOperation stored : store.list()) {
            if (stored.isUnfinished()
                    && stored.pid().isEmpty()
                    && concerns(stored.operation().orElseThrow(), subject)) {
                try (LockedOperation open = store.open(stored.id(), message -> {})) {
                    boolean running = catchUp(open).isClaimed(stored.id(), true);
                    if (open.operation().ended().isEmpty()) {
                        throw new OperationAdvice(invocation)
                                .conflict(new KnownOperation(
                                        open.operation(), open.operation().state(running), true));
                    }
                }
            }
        }
        store.requireFree(subject);
    }

    /** @throws CtlException if any administrator's operation on the cluster is running or was interrupted */
    public void requireNone() {
        for (KnownOperation known : new OperationCatalog(invocation).list()) {
            if (known.isUnfinished()) {
                throw new OperationAdvice(invocation).conflict(known);
            }
        }
    }

    private boolean concerns(Operation operation, String subject) {
        return operation.begun().subject().equals(subject)
                && operation.begun().context().equals(invocation.context().name());
    }

    /** Adds the progress of other machines to a journal, and returns the records that were read. */
    SharedOperations catchUp(LockedOperation open) throws IOException {
        Operation operation = open.operation();
        Optional<List<NodeEntry>> hosts = invocation
                .findKind(operation)
                .filter(kind -> operation.ended().isEmpty())
                .flatMap(kind -> recordingHostsIfShared(kind, operation));
        if (hosts.isEmpty()) {
            return SharedOperations.NONE;
        }
        SharedOperations shared = new OperationCatalog(invocation).readShared(hosts.get());
        open.catchUpWith(shared.copyOf(operation).orElse(operation));
        return shared;
    }

    private <P> Optional<List<NodeEntry>> recordingHostsIfShared(OperationKind<P> kind, Operation operation) {
        return Optional.of(kind.parameters(operation))
                .filter(kind::isShared)
                .map(parameters -> new OperationCatalog(invocation).recordingHosts(kind, parameters));
    }

    /**
     * Checks the shared records. Only the hosts' records can prevent a restore or recovery, because the cluster's records
     * cannot be closed without a quorum.
     *
     * @throws CtlException if another administrator's operation is unfinished
     */
    public void requireNoneOfOthers(OperationKind<?> kind, List<NodeEntry> hosts) {
        OperationCatalog catalog = new OperationCatalog(invocation);
        SharedOperations onHosts = catalog.readHosts(hosts);
        for (KnownOperation other :
                catalog.withJournals(onHosts.mergedWith(catalog.readCluster().orElse(SharedOperations.NONE)))) {
            if (other.isUnfinished()
                    && !other.local()
                    && (!kind.startsEpoch() || onHosts.copyOf(other.operation()).isPresent())) {
                throw new OperationAdvice(invocation).conflict(other);
            }
        }
    }
}
