package io.raftkv.ctl.feature.doctor;

import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.cli.Invocation;
import io.raftkv.ctl.cli.OperationAdvice;
import io.raftkv.ctl.cli.SituationReader;
import io.raftkv.ctl.service.diagnosis.DiagnosedFinding;
import io.raftkv.ctl.service.diagnosis.Diagnosis;
import io.raftkv.ctl.service.diagnosis.FindingRole;
import io.raftkv.ctl.service.diagnosis.HostAccess;
import io.raftkv.ctl.service.diagnosis.Situation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The checks' findings, with the order and remedies that {@link Diagnosis} has chosen.
 *
 * @param problems the findings that are not symptoms of another finding
 */
record DoctorDiagnosis(List<DoctorFinding> findings, List<DoctorFinding> problems) {
    /** The normal intermediate states of a running operation, which alone do not make a cluster unhealthy. */
    private static final Set<FindingCode> INTERMEDIATE_STATES = Set.of(
            FindingCode.EVEN_VOTERS,
            FindingCode.HALF_CLOSED,
            FindingCode.ROTATION_UNFINISHED,
            FindingCode.OPERATION_RUNNING);

    static DoctorDiagnosis of(
            Invocation invocation, ClusterFacts facts, List<DoctorFinding> checked, TimedCollector collector) {
        List<ClusterFinding> reported =
                checked.stream().map(DoctorFinding::finding).toList();
        Situation situation = new SituationReader(invocation, facts.status())
                .read(
                        facts.hostAccess(),
                        facts.operations(),
                        reported,
                        facts.work(),
                        known -> facts.hostAccess().containsValue(HostAccess.AVAILABLE)
                                ? collector
                                        .start(
                                                "the hosts that operation " + known.id() + " is adding",
                                                List.<String>of(),
                                                () -> new OperationAdvice(invocation).unreachableNewHosts(known))
                                        .get()
                                : List.of());
        List<DoctorFinding> findings = new ArrayList<>();
        List<DoctorFinding> problems = new ArrayList<>();
        for (DiagnosedFinding diagnosed : Diagnosis.of(situation, reported)) {
            int index = reported.indexOf(diagnosed.original());
            DoctorFinding finding = index < 0
                    ? operation(diagnosed.finding())
                    : checked.get(index).as(diagnosed);
            findings.add(finding);
            if (diagnosed.role() != FindingRole.SYMPTOM) {
                problems.add(finding);
            }
        }
        boolean progressing = facts.work().isPresent()
                && findings.stream().map(DoctorFinding::kind).allMatch(INTERMEDIATE_STATES::contains);
        return progressing ? new DoctorDiagnosis(List.of(), List.of()) : new DoctorDiagnosis(findings, problems);
    }

    private static DoctorFinding operation(ClusterFinding finding) {
        return DoctorFinding.of(
                finding, "nodes may be stopped, drained or configured differently until the operation has ended");
    }
}
