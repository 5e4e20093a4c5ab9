package io.raftkv.ctl.cli;

import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
import io.raftkv.ctl.base.context.NodeEntry;
import io.raftkv.ctl.base.journal.KnownOperation;
import io.raftkv.ctl.service.diagnosis.DiagnosedFinding;
import io.raftkv.ctl.service.diagnosis.Diagnosis;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import io.raftkv.ctl.service.diagnosis.Situation;
import io.raftkv.ctl.service.diagnosis.UnfinishedOperation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects the {@link Situation} for a diagnosis from the inventory and the {@link OperationCatalog}. */
public record SituationReader(Invocation invocation, ClusterStatus status) {
    /** Diagnoses the status's own findings. This needs neither SSH nor an admin token. */
    public List<DiagnosedFinding> diagnoseStatus() {
        return Diagnosis.of(
                read(Map.of(), operations(Map.of()), status.findings(), Optional.empty()), status.findings());
    }

    /** Lists the operations, newest first. Only hosts that have just responded are read, so that none delays the command. */
    public List<KnownOperation> operations(Map<String, HostAccess> checkedHosts) {
        List<NodeEntry> reachable = invocation.context().nodes().stream()
                .filter(entry -> checkedHosts.get(entry.id()) == HostAccess.AVAILABLE)
                .toList();
        return new OperationCatalog(invocation).list(reachable);
    }

    /**
     * @param checkedHosts the results of the command's SSH connections
     * @param lease the operation lease, if it is held
     */
    public Situation read(
            Map<String, HostAccess> checkedHosts,
            List<KnownOperation> knownOperations,
            List<ClusterFinding> findings,
            Optional<LeaseResponse> lease) {
        Map<String, HostAccess> hosts = new HashMap<>();
        invocation.context().nodes().stream()
                .filter(entry -> entry.ssh().isPresent() || entry.isLocal())
                .forEach(entry -> hosts.put(entry.id(), checkedHosts.getOrDefault(entry.id(), HostAccess.NOT_CHECKED)));
        Situation hostsOnly = new Situation(status, hosts, List.of());

        List<UnfinishedOperation> operations = knownOperations.stream()
                .filter(KnownOperation::isUnfinished)
                .map(known -> UnfinishedOperation.of(
                        known,
                        status,
                        remedy(
                                known,
                                lostNodes(known, hostsOnly, findings),
                                checkedHosts.containsValue(HostAccess.AVAILABLE))))
                .toList();
        return new Situation(
                status,
                hosts,
                operations.isEmpty()
                        ? lease.map(held -> UnfinishedOperation.of(held, status)).stream()
                                .toList()
                        : operations);
    }

    private static List<String> lostNodes(KnownOperation known, Situation situation, List<ClusterFinding> findings) {
        // After a total loss, the context lists the lost hosts while the recovery works on other hosts.
        if (situation.isEveryHostUnreachable()) {
            return List.of();
        }
        return Stream.concat(
                        situation.unreachableHosts().stream(),
                        Diagnosis.nodesToRebuild(findings).stream()
                                .filter(id -> !UnfinishedOperation.replacesDataOf(known, id)))
                .toList();
    }

    private String remedy(KnownOperation known, List<String> lost, boolean usesSsh) {
        OperationAdvice advice = new OperationAdvice(invocation);
        List<String> newHosts = usesSsh ? advice.unreachableNewHosts(known) : List.of();
        return advice.remedy(
                known,
                Stream.concat(lost.stream(), newHosts.stream()).distinct().toList());
    }
}
