package io.raftkv.ctl.base.cluster;

import io.raftkv.api.ExitCode;
import io.raftkv.api.cluster.ClusterRecord;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.OperatorIdentity;
import io.raftkv.ctl.base.output.CtlException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Updates the {@link HostRecord}s for a membership change. A failure causes only a warning, because the change does
 * not depend on the records.
 */
public record HostRecorder(ConnectedCluster cluster, AgentClientProvider agents, OperatorIdentity operator) {
    /** Records the hosts of the entries that are members and have an SSH destination. */
    public void record(List<NodeEntry> entries) {
        if (entries.stream().allMatch(entry -> entry.ssh().isEmpty())) {
            return;
        }
        update("the hosts were not recorded in the cluster (try: raftkvctl context publish)", (status, records) -> {
            for (NodeEntry entry : entries) {
                status.member(entry.id())
                        .flatMap(member -> HostRecord.of(entry, member.address()))
                        .ifPresent(record -> records.put(entry.id(), record));
            }
        });
    }

    /**
     * Runs a removal and records it. The record is written first, because the cluster completes a removal even if this
     * process is killed. Readers ignore the removal record of a node that is still a member.
     */
    public <T> T recordRemoval(String id, Supplier<T> removal) {
        update("the cluster did not record who is removing " + id, (status, records) -> {
            Optional<NodeStatus> member = status.member(id).filter(node -> node.http() != null);
            if (member.isPresent() && status.hasWorkingLeader()) {
                records.list()
                        .map(stored -> HostRecord.pendingRemoval(find(stored, id), member.get(), operator.account()))
                        .ifPresent(record -> records.put(id, record));
            }
        });
        T result = removal.get();
        recordRemoved(id);
        return result;
    }

    private void recordRemoved(String id) {
        recordRemovals(List.of(id), status -> null);
    }

    /** Records removals that have no record yet, because the command was interrupted right after the membership change. */
    public void recordMissedRemovals(List<String> ids) {
        List<String> missed = new ArrayList<>();
        update("the cluster did not record who removed " + String.join(", ", ids), (status, records) -> {
            missed.addAll(ids);
            missed.removeAll(records.removals().keySet());
        });
        missed.forEach(this::recordRemoved);
    }

    /** Records the nodes that a quorum recovery left out. */
    public void recordLost(List<String> ids) {
        if (!ids.isEmpty()) {
            recordRemovals(ids, ClusterStatus::epoch);
        }
    }

    private void recordRemovals(List<String> ids, Function<ClusterStatus, Long> lostInEpoch) {
        update("the cluster did not record who removed " + String.join(", ", ids), (status, records) -> {
            Map<String, ClusterRecord<HostRecord>> stored = records.list().orElseGet(TreeMap::new);
            for (String id : ids) {
                if (status.member(id).isEmpty()) {
                    Optional<HostRecord> previous = find(stored, id);
                    Optional<String> http = status.node(id).map(NodeStatus::http);
                    records.put(id, HostRecord.removal(previous, http, operator.account(), lostInEpoch.apply(status)));
                }
            }
            records.pruneRemovals();
        });
    }

    private static Optional<HostRecord> find(Map<String, ClusterRecord<HostRecord>> stored, String id) {
        return Optional.ofNullable(stored.get(id)).map(ClusterRecord::value);
    }

    private void update(String warning, BiConsumer<ClusterStatus, HostRecordClient> change) {
        try {
            ClusterStatus status = cluster.status();
            NodeStatus member = status.members().stream()
                    .filter(NodeStatus::isUp)
                    .max(Comparator.comparing(NodeStatus::replicates).thenComparing(NodeStatus::leads))
                    .orElseThrow(() -> new CtlException(ExitCode.UNHEALTHY, "no member is reachable"));
            change.accept(status, new HostRecordClient(agents.agentOf(status, member)));
        } catch (CtlException e) {
            cluster.output().warn(warning + ": " + e.getMessage());
        }
    }
}
