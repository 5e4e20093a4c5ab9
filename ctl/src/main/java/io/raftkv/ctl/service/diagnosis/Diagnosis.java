package io.raftkv.ctl.service.diagnosis;

import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.remedy.ActionKind;
import io.raftkv.ctl.base.remedy.Remedy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides the next step for {@code status}, {@code health} and {@code doctor}. Each check reports its finding in
 * isolation. This class orders the findings so that the first remedy can be applied now and no later remedy contradicts it.
 */
public final class Diagnosis {
    private final Situation situation;
    private final List<ClusterFinding> findings;
    private final RemedySelector remedies;

    /** A finding's position relative to the unfinished operations. */
    private enum Stage {
        BEFORE_OPERATION,
        OPERATION,
        AFTER_OPERATION
    }

    private Diagnosis(Situation situation, List<ClusterFinding> findings) {
        this.situation = situation;
        this.findings = findings;
        this.remedies = new RemedySelector(situation, DataLoss.of(situation.status(), findings));
    }

    /** Returns all given findings and those for unfinished operations, with causes before their consequences. */
    public static List<DiagnosedFinding> of(Situation situation, List<ClusterFinding> findings) {
        return new Diagnosis(situation, findings).ordered();
    }

    /** Diagnoses only the status's findings. The first remedy is {@code doctor} if its further checks could change that remedy. */
    public static List<DiagnosedFinding> ofStatus(Situation situation) {
        List<DiagnosedFinding> result =
                new ArrayList<>(of(situation, situation.status().findings()));
        if (!result.isEmpty()
                && result.get(0).remedy() != null
                && needsDoctor(situation, result.get(0).remedy())) {
            result.set(0, new DiagnosedFinding(result.get(0).original(), FindingRole.ACTIONABLE, Remedy.DOCTOR));
        }
        return List.copyOf(result);
    }

    private static boolean needsDoctor(Situation situation, Remedy first) {
        return situation.status().nodes().stream()
                .anyMatch(node -> (node.isChanging() && first.first().kind() != ActionKind.WAIT)
                        || (situation.access(node.id()) == HostAccess.NOT_CHECKED
                                && (node.isStandalone() || !(node.isUp() || node.hasRejectedProbe()))));
    }

    private List<DiagnosedFinding> ordered() {
        List<DiagnosedFinding> result =
                new ArrayList<>(findings.stream().map(this::diagnose).toList());
        for (UnfinishedOperation operation : situation.operations()) {
            // A running operation is not a problem unless a finding has to wait for it.
            if (!operation.isRunning()
                    || result.stream().anyMatch(each -> operation.deferral().equals(each.remedy()))) {
                result.add(new DiagnosedFinding(
                        operation.finding(),
                        FindingRole.ACTIONABLE,
                        operation.finding().advice()));
            }
        }
        result.sort(Comparator.comparing((DiagnosedFinding each) -> each.role() == FindingRole.SYMPTOM)
                .thenComparing(this::stage)
                .thenComparing(each -> !each.original().isFailure())
                .thenComparing(DiagnosedFinding::role)
                .thenComparing(each -> each.remedy() == null)
                .thenComparing(each -> each.original().kind().rank())
                .thenComparing(each -> remedies.isUnreachableHost(each.original()))
                .thenComparing(each -> isAboutNonmember(each.original())));
        return List.copyOf(result);
    }

    private DiagnosedFinding diagnose(ClusterFinding finding) {
        return findings.stream()
                .filter(cause -> CauseRules.isSymptomOf(cause, finding, situation.status()))
                .min(Comparator.comparing(cause -> cause.kind().rank()))
                .map(cause -> new DiagnosedFinding(
                        finding, FindingRole.SYMPTOM, diagnose(cause).remedy()))
                .orElseGet(() -> remedies.select(finding));
    }

    private Stage stage(DiagnosedFinding diagnosed) {
        ClusterFinding finding = diagnosed.original();
        List<UnfinishedOperation> operations = situation.operations();
        if (operations.stream().anyMatch(operation -> operation.finding().equals(finding))) {
            return Stage.OPERATION;
        }
        // The operation's own remedy covers unreachable hosts, and a faulty node may be the reason for a replacement.
        boolean covered = (remedies.isUnreachableHost(finding) && !isStalledByQuorumLoss())
                || isAboutNonmember(finding)
                        && finding.kind() == FindingCode.NODE_DOWN
                        && !situation.status().require(finding.node()).hasRejectedProbe()
                        && (situation.status().voters() > 0 || situation.access(finding.node()) != HostAccess.AVAILABLE)
                || operations.stream()
                        .anyMatch(operation -> operation.changesMembers()
                                && finding.node() != null
                                && operation.nodes().contains(finding.node())
                                && !isAwaitingData(finding.node()));
        boolean repairable = diagnosed.role() == FindingRole.ACTIONABLE && diagnosed.remedy() != null;
        return !operations.isEmpty() && repairable && !covered && CauseRules.blocksOperations(finding)
                ? Stage.BEFORE_OPERATION
                : Stage.AFTER_OPERATION;
    }

    /** Returns whether a running operation needs a leader, so that waiting for it would only prolong the outage. */
    private boolean isStalledByQuorumLoss() {
        return situation.status().tolerates() < 0
                && situation.operations().stream().anyMatch(UnfinishedOperation::needsLeaderNow);
    }

    /** Returns whether an operation has yet to put data on the node's host, and therefore needs that host. */
    private boolean isAwaitingData(String node) {
        return findings.stream()
                .anyMatch(finding -> finding.kind() == FindingCode.HOST_WAITING && node.equals(finding.node()));
    }

    private boolean isAboutNonmember(ClusterFinding finding) {
        return finding.node() != null
                && situation.status().member(finding.node()).isEmpty();
    }
}
