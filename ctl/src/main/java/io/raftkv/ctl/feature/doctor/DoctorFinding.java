package io.raftkv.ctl.feature.doctor;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.HealthProblem;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import io.raftkv.ctl.service.diagnosis.DiagnosedFinding;
import io.raftkv.ctl.service.diagnosis.FindingRole;
import java.time.Instant;
import java.util.Map;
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

    static DoctorFinding failure(
            String code, String node, String evidence, String meaning, String remedy, String page) {
        return of(FindingSeverity.FAILURE, code, node, evidence, meaning, remedy, page);
    }

    static DoctorFinding warning(
            String code, String node, String evidence, String meaning, String remedy, String page) {
        return of(FindingSeverity.WARNING, code, node, evidence, meaning, remedy, page);
    }

    static DoctorFinding of(
            FindingSeverity severity,
            String code,
            String node,
            String evidence,
            String meaning,
            String remedy,
            String page) {
        ClusterFinding finding = new ClusterFinding(severity, node, new HealthProblem(code, evidence, remedy));
        return new DoctorFinding(finding, meaning, page, Optional.empty());
    }

    DoctorFinding withFix(String words, Runnable action) {
        return new DoctorFinding(finding, meaning, page, Optional.of(new AutomaticFix(words, action)));
    }

    DoctorFinding since(Instant time) {
        return new DoctorFinding(finding.since(time), meaning, page, automaticFix);
    }

    DoctorFinding withEvidence(String moreEvidence) {
        return with(new HealthProblem(code(), evidence() + "; " + moreEvidence, remedy()));
    }

    DoctorFinding withRemedy(String remedy) {
        return with(new HealthProblem(code(), evidence(), remedy));
    }

    /** Adds a value that identifies the finding's subject to the {@link io.raftkv.ctl.service.diagnosis.Diagnosis}. */
    DoctorFinding withDetail(String name, String value) {
        return with(new HealthProblem(code(), evidence(), remedy(), Map.of(name, value)));
    }

    private DoctorFinding with(HealthProblem problem) {
        return new DoctorFinding(
                new ClusterFinding(severity(), node(), problem, finding.sinceMillis()), meaning, page, automaticFix);
    }

    /** Applies the diagnosis. The automatic fix is dropped unless the finding can be acted on now. */
    DoctorFinding as(DiagnosedFinding diagnosed) {
        return new DoctorFinding(
                diagnosed.finding(),
                meaning,
                page,
                automaticFix.filter(fix -> diagnosed.role() == FindingRole.ACTIONABLE));
    }

    FindingSeverity severity() {
        return finding.severity();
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
