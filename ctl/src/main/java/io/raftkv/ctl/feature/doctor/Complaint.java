package io.raftkv.ctl.feature.doctor;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.raftkv.api.Problem;
import io.raftkv.ctl.base.cluster.ClusterFinding;
import io.raftkv.ctl.base.cluster.FindingSeverity;
import java.time.Instant;
import java.util.Optional;

/**
 * Something that is wrong, and what is known about it.
 *
 * @param finding its evidence has numbers, and its remedy is a command that can be pasted, or what else to do
 * @param meaning what follows from it; {@code null} where the evidence says it
 * @param page of the runbooks, for {@code raftkvctl runbook show}
 * @param cure what {@code --fix} may do by itself
 */
record Complaint(
        @JsonUnwrapped ClusterFinding finding,
        String meaning,
        String page,
        @JsonIgnore Optional<AutomaticFix> cure) {

    static Complaint failure(String code, String node, String evidence, String meaning, String remedy, String page) {
        return of(FindingSeverity.FAILURE, code, node, evidence, meaning, remedy, page);
    }

    static Complaint warning(String code, String node, String evidence, String meaning, String remedy, String page) {
        return of(FindingSeverity.WARNING, code, node, evidence, meaning, remedy, page);
    }

    static Complaint of(
            FindingSeverity severity,
            String code,
            String node,
            String evidence,
            String meaning,
            String remedy,
            String page) {
        ClusterFinding finding = new ClusterFinding(severity, node, new Problem(code, evidence, remedy));
        return new Complaint(finding, meaning, page, Optional.empty());
    }

    Complaint curedBy(String words, Runnable action) {
        return new Complaint(finding, meaning, page, Optional.of(new AutomaticFix(words, action)));
    }

    Complaint since(Instant time) {
        return new Complaint(finding.since(time), meaning, page, cure);
    }

    Complaint adding(String moreEvidence) {
        Problem problem = new Problem(code(), evidence() + "; " + moreEvidence, remedy());
        return new Complaint(
                new ClusterFinding(severity(), node(), problem, finding.sinceMillis()), meaning, page, cure);
    }

    FindingSeverity severity() {
        return finding.severity();
    }

    String code() {
        return finding.code();
    }

    /** Whom it is about; {@code null} for the whole cluster. */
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
