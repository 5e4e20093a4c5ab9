package io.raftkv.ctl.cli;

import io.raftkv.api.ExitCode;
import io.raftkv.api.access.WhoAmIResponse;
import io.raftkv.ctl.base.client.AgentClient;
import io.raftkv.ctl.base.cluster.ClusterOperationRecords;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.cluster.HostOperationRecords;
import io.raftkv.ctl.base.cluster.NodeStatus;
import io.raftkv.ctl.base.cluster.OperationClaim;
import io.raftkv.ctl.base.cluster.Parallel;
import io.raftkv.ctl.base.cluster.SharedOperations;
import io.raftkv.ctl.base.context.NoContextSelectedException;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.base.journal.LockedOperation;
import io.raftkv.ctl.base.journal.Operation;
import io.raftkv.ctl.base.journal.OperationKind;
import io.raftkv.ctl.base.journal.OperationStore;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.journal.StoredOperation;
import io.raftkv.ctl.base.output.CtlException;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Lists the operations on the context's cluster, from this user's journals and from the records that all administrators
 * share. Sources that cannot be read are omitted. The cluster's records come from one node of the latest probe.
 */
public record OperationCatalog(Invocation invocation) {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    /** Returns the operations, newest first, without using SSH. */
    public List<KnownOperation> list() {
        return withJournals(readCluster().orElse(SharedOperations.NONE));
    }

    /** Also reads the hosts, which have the only records while a restore or recovery keeps the cluster down. */
    public List<KnownOperation> listIncludingHosts() {
        return list(invocation.context().nodes());
    }

    List<KnownOperation> list(List<NodeEntry> hosts) {
        return withJournals(readShared(hosts));
    }

    /** @throws CtlException if no source that can be read has the operation */
    public KnownOperation require(String id) {
        try {
            return find(id, invocation.context().nodes())
                    .orElseThrow(() -> CtlException.notFound(
                            "there is no operation '" + id + "' on this machine, or in the readable records of context "
                                    + invocation.context().name(),
                            "raftkvctl op list"));
        } catch (NoContextSelectedException e) {
            throw new CtlException(
                    ExitCode.NOT_FOUND,
                    "there is no operation '" + id + "' on this machine",
                    "for another administrator's operation, add --context NAME",
                    e);
        }
    }

    Optional<KnownOperation> find(String id, List<NodeEntry> hosts) {
        return list(hosts).stream().filter(known -> known.id().equals(id)).findFirst();
    }

    SharedOperations readShared(List<NodeEntry> hosts) {
        return readHosts(hosts).mergedWith(readCluster().orElse(SharedOperations.NONE));
    }

    /** Returns the cluster's records, or empty if no member responds or the caller is not an administrator. */
    public Optional<SharedOperations> readCluster() {
        try {
            ClusterStatus status = invocation.latestStatus();
            return status.freshestMember()
                    .flatMap(member -> readMember(member).map(records -> records.asReportedBy(member, status)));
        } catch (CtlException e) {
            invocation.output().verbose("the cluster's operation records were not read: " + e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<SharedOperations> readMember(NodeStatus member) {
        return Optional.of(invocation.agentOf(member).withTimeout(READ_TIMEOUT))
                .filter(OperationCatalog::isAdministrator)
                .map(agent -> new SharedOperations(
                        new ClusterOperationRecords(agent).list(),
                        OperationClaim.of(agent.lease(), invocation.journals()::owner).stream()
                                .toList()));
    }

    /** Checks the role first, so that monitoring does not fill the audit log with denied requests. */
    private static boolean isAdministrator(AgentClient agent) {
        WhoAmIResponse caller = agent.whoAmI();
        return caller.isAnybody() || caller.isAdministrator();
    }

    public SharedOperations readHosts(List<NodeEntry> nodes) {
        return Parallel.map(hostRecords(nodes), this::read).stream()
                .reduce(SharedOperations.NONE, SharedOperations::mergedWith);
    }

    private SharedOperations read(HostOperationRecords host) {
        try {
            return host.read();
        } catch (CtlException e) {
            invocation.output().verbose("a host's operation records were not read: " + e.getMessage());
            return SharedOperations.NONE;
        }
    }

    List<HostOperationRecords> hostRecords(List<NodeEntry> nodes) {
        OperatorIdentity self = OperatorIdentity.of(invocation.environment());
        OperationStore store = invocation.journals();
        return nodes.stream()
                .map(node -> new HostOperationRecords(
                        invocation.hosts().host(node),
                        node.dataDirectory(),
                        self.user() + "@" + self.host() + " journal " + store.owner()))
                .toList();
    }

    /** Returns the inventory entries of {@link OperationKind#recordingNodes}. */
    <P> List<NodeEntry> recordingHosts(OperationKind<P> kind, P parameters) {
        return kind.recordingNodes(parameters).stream()
                .flatMap(id -> invocation.context().node(id).stream())
                .toList();
    }

    /** Combines shared records with this user's journals for the context. */
    public List<KnownOperation> withJournals(SharedOperations shared) {
        Map<String, KnownOperation> known = new HashMap<>();
        for (Operation recorded : shared.operations()) {
            known.put(
                    recorded.id(),
                    new KnownOperation(recorded, recorded.state(shared.isClaimed(recorded.id(), false)), false));
        }
        for (StoredOperation stored : journals()) {
            Operation journal = stored.operation().orElseThrow();
            Optional<Operation> copy = shared.copyOf(journal);
            if (copy.isPresent()
                    || journal.begun().context().equals(invocation.context().name())) {
                Operation merged = copy.map(journal::mergedWith).orElse(journal);
                boolean running = stored.pid().isPresent() || shared.isClaimed(stored.id(), true);
                if (!running && journal.ended().isEmpty() && merged.ended().isPresent()) {
                    recordEnd(copy.orElseThrow());
                }
                known.put(stored.id(), new KnownOperation(merged, merged.state(running), true));
            }
        }
        return known.values().stream()
                .sorted(Comparator.comparingLong(
                        each -> -each.operation().begun().atMillis()))
                .toList();
    }

    /** Updates a journal that another administrator has finished, so that it does not appear interrupted during a later outage. */
    private void recordEnd(Operation shared) {
        try (LockedOperation journal = invocation.journals().open(shared.id(), invocation.output()::verbose)) {
            journal.catchUpWith(shared);
        } catch (IOException | CtlException e) {
            invocation
                    .output()
                    .verbose("the journal of operation " + shared.id() + " was not updated: " + e.getMessage());
        }
    }

    private List<StoredOperation> journals() {
        try {
            return invocation.journals().list().stream()
                    .filter(stored -> stored.operation().isPresent())
                    .toList();
        } catch (IOException unreadable) {
            return List.of();
        }
    }
}
