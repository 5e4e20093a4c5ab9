package io.raftkv.ctl.cli;

import io.raftkv.api.cluster.LeaseResponse;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.ClusterStatus;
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
import java.util.function.Function;

/** Collects the {@link Situation} for a diagnosis from the inventory and the {@link OperationCatalog}. */
public record SituationReader(Invocation invocation, ClusterStatus status) {
    /** Diagnoses the status's own findings. This needs neither SSH nor an admin token. */
    public List<DiagnosedFinding> diagnoseStatus() {
        return Diagnosis.ofStatus(read(
                Map.of(),
                new OperationCatalog(invocation).list(),
                status.findings(),
                Optional.empty(),
                known -> List.of()));
    }

    /**
     * @param checkedHosts the results of the command's SSH connections
     * @param lease the operation lease, if it is held
     */
    public Situation read(
            Map<String, HostAccess> checkedHosts,
            List<KnownOperation> knownOperations,
            List<ClusterFinding> findings,
            Optional<LeaseResponse> lease,
            Function<KnownOperation, List<String>> unreachableNewHosts) {
        Map<String, HostAccess> hosts = new HashMap<>();
        invocation.context().nodes().stream()
                .filter(entry -> entry.ssh().isPresent() || entry.isLocal())
                .forEach(entry -> hosts.put(entry.id(), checkedHosts.getOrDefault(entry.id(), HostAccess.NOT_CHECKED)));
        Situation hostsOnly = new Situation(status, hosts, List.of());

        OperationAdvice advice = new OperationAdvice(invocation);
        List<UnfinishedOperation> operations = knownOperations.stream()
                .filter(KnownOperation::isUnfinished)
                .map(known -> UnfinishedOperation.of(
                        known,
                        status,
                        UnfinishedOperation.remedy(
                                known,
                                hostsOnly,
                                findings,
                                advice.nextStep(known),
                                lost -> advice.without(known, lost),
                                unreachableNewHosts.apply(known))))
                .toList();
        return new Situation(
                status,
                hosts,
                operations.isEmpty()
                        ? lease.map(held -> UnfinishedOperation.of(held, status)).stream()
                                .toList()
                        : operations);
    }
}
