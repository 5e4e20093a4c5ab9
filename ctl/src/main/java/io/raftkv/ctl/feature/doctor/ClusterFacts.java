package io.raftkv.ctl.feature.doctor;

import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The input to all checks, collected once from all nodes in parallel.
 *
 * @param work the lease of the operation that is changing the cluster
 * @param silences the reasons that checks were skipped
 * @param hosts the inspected hosts, by node ID
 * @param operations the finished and unfinished operations, newest first
 */
record ClusterFacts(
        ClusterStatus status,
        List<NodeFacts> nodes,
        Optional<LeaseResponse> work,
        List<String> silences,
        Map<String, HostInspection> hosts,
        List<KnownOperation> operations) {
    Optional<NodeFacts> node(String id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst();
    }

    /** Returns a copy with further reasons for skipped checks. */
    ClusterFacts withSilences(List<String> more) {
        return new ClusterFacts(
                status,
                nodes,
                work,
                Stream.concat(silences.stream(), more.stream()).toList(),
                hosts,
                operations);
    }

    /** Returns observations that are not problems but help to explain the findings. */
    List<String> remarks() {
        List<String> remarks = new ArrayList<>();
        // The lease of an interrupted operation outlives its process.
        work.filter(lease -> operations.stream().noneMatch(KnownOperation::isInterrupted))
                .ifPresent(lease -> remarks.add(lease.holder() + " is changing the cluster: " + lease.operation()));
        List<String> overloaded = nodes.stream()
                .filter(node ->
                        node.host().flatMap(host -> host.overload("load")).isPresent())
                .map(NodeFacts::id)
                .toList();
        if (!overloaded.isEmpty()) {
            remarks.add(String.join(", ", overloaded)
                    + ": the host's CPUs are heavily overloaded, which slows down all of its processes");
        }
        nodes.forEach(node -> remarks.addAll(node.remarks()));
        return remarks;
    }

    Map<String, HostAccess> hostAccess() {
        return hosts.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, host -> host.getValue().access()));
    }
}
