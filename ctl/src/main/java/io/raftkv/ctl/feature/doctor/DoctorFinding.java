package io.raftkv.ctl.feature.doctor;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingCode;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.base.remedy.Remedy;
import io.raftkv.ctl.service.diagnosis.DiagnosedFinding;
import io.raftkv.ctl.service.diagnosis.FindingRole;
import java.time.Instant;
import java.util.Optional;

/**
 * A problem that {@code raftkvctl doctor} reports, with its impact, runbook and optional automatic fix.
 *
 * @param finding the evidence, with measured values, and the remedy, which is a pasteable command or an instruction
 * @param meaning the impact, or {@code null} if the evidence makes it clear
 * @param page the runbook's name, for {@code raftkvctl runbook show}
 * @param automaticFix the fix that {@code --fix} may apply
 */
record DoctorFinding(
        @JsonUnwrapped ClusterFinding finding,
        String meaning,
        String page,
        @JsonIgnore Optional<AutomaticFix> automaticFix) {
    static DoctorFinding failure(FindingCode code, String node, String evidence, String meaning, Remedy remedy) {
        return of(FindingSeverity.FAILURE, code, node, evidence, meaning, remedy);
    }

    static DoctorFinding warning(FindingCode code, String node, String evidence, String meaning, Remedy remedy) {
        return of(FindingSeverity.WARNING, code, node, evidence, meaning, remedy);
    }

    static DoctorFinding of(
            FindingSeverity severity, FindingCode code, String node, String evidence, String meaning, Remedy remedy) {
        return of(new ClusterFinding(severity, code, node, evidence, remedy), meaning);
    }

    static DoctorFinding of(ClusterFinding finding, String meaning) {
        return new DoctorFinding(finding, meaning, finding.kind().runbook(), Optional.empty());
    }

    DoctorFinding withFix(String description, Runnable action) {
        return new DoctorFinding(finding, meaning, page, Optional.of(new AutomaticFix(description, action)));
    }

    /** Names a runbook that is more specific than the code's. */
    DoctorFinding withPage(String other) {
        return new DoctorFinding(finding, meaning, other, automaticFix);
    }

    DoctorFinding since(Instant time) {
        return with(finding.since(time));
    }

    DoctorFinding withEvidence(String moreEvidence) {
        return with(finding.withEvidence(evidence() + "; " + moreEvidence));
    }

    DoctorFinding withRemedy(Remedy remedy) {
        return with(finding.withRemedy(remedy));
    }

    /** Names the limit or repository that the finding concerns. */
    DoctorFinding about(String subject) {
        return with(finding.about(subject));
    }

    private DoctorFinding with(ClusterFinding other) {
        return new DoctorFinding(other, meaning, page, automaticFix);
    }

    /** Applies the diagnosis. The automatic fix is dropped unless the finding can be acted on now. */
    DoctorFinding as(DiagnosedFinding diagnosed) {
        return new DoctorFinding(
                diagnosed.finding(),
                meaning,
                page,
                automaticFix.filter(fix -> diagnosed.role() == FindingRole.ACTIONABLE));
    }

    FindingCode kind() {
        return finding.kind();
    }

    String code() {
        return finding.code();
    }

    /** Returns the affected node, or {@code null} for the whole cluster. */
    String node() {
        return finding.node();
    }

    String evidence() {
        return finding.evidence();
    }

    String remedy() {
        return finding.remedy();
    }
}
